#include "config/url_hosts.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "config/host_name.hpp"
#include "config/url_options.hpp"
#include "config/url_text.hpp"

namespace valkeyxx::urls {
namespace {

constexpr const char* options_among_hosts =
    "options among the hosts (host:port,password=...,ssl=true) are not supported; write "
    "valkeys://:PASSWORD@HOST:PORT, without TLS valkey://";

// If the port is not a number, the text may be a password.
error bad_port(const std::string& which) {
    return bad_url("the port of " + which +
                   " is not a number from 1 to 65535 (write user and password before the host: user:password@host)");
}

// "host", "host:port" or "[v6]:port". `which`: "the host", "host 2".
result<endpoint> read_host(std::string_view text, std::uint16_t usual_port, const std::string& which) {
    const bool in_brackets = text.starts_with('[');
    if (!in_brackets && std::count(text.begin(), text.end(), ':') > 1) {
        return bad_url(which + " has more than one colon; write an IPv6 address in brackets: [::1]:7000");
    }
    if (text.contains('$')) {
        return bad_url(which + " has a $: is it a variable that was not replaced?");
    }
    const auto colon = in_brackets ? text.find(':', std::min(text.find(']'), text.size())) : text.find(':');
    std::uint16_t port = usual_port;
    if (colon != std::string_view::npos) {
        const auto given = number(text.substr(colon + 1));
        if (!given || *given < 1 || *given > 65535) return bad_port(which);
        port = static_cast<std::uint16_t>(*given);
    }
    if (text.empty() || colon == 0) {
        return bad_url("a host is missing: write valkey://host:port,host:port");
    }
    auto host = read_host_name(text.substr(0, colon));
    if (!host) return bad_url(which + " is not a name or address");
    return endpoint{.host = *std::move(host), .port = port};
}

}  // namespace

bool has_options_among_hosts(std::string_view text) {
    const auto second = text.find_first_of(",;");
    return second != std::string_view::npos && text.find('=', second) != std::string_view::npos;
}

result<std::vector<endpoint>> read_hosts(std::string_view text, std::uint16_t usual_port) {
    if (has_options_among_hosts(text)) return bad_url(options_among_hosts);
    std::vector<endpoint> all;
    const bool alone = !text.contains(',');
    for (bool more = true; more;) {
        const auto comma = text.find(',');
        more = comma != std::string_view::npos;
        const auto host = trimmed(text.substr(0, comma));
        auto read = read_host(host, usual_port, alone ? "the host" : "host " + std::to_string(all.size() + 1));
        if (!read) return std::move(read).error();
        all.push_back(*std::move(read));
        text.remove_prefix(more ? comma + 1 : text.size());
    }
    return all;
}

}  // namespace valkeyxx::urls
