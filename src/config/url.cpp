// Parses the URL form of a configuration.
#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/byte_order_mark.hpp"
#include "config/url_hosts.hpp"
#include "config/url_options.hpp"
#include "config/url_parts.hpp"
#include "config/url_query.hpp"
#include "config/url_socket.hpp"
#include "config/url_text.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx {
namespace {

using urls::default_port;
constexpr std::uint16_t default_sentinel_port = 26379;

constexpr const char* in_password = "the user or password";

enum class servers : std::uint8_t { named, of_sentinels, at_a_socket };

struct known_scheme {
    std::string_view name;
    servers kind;
    bool encrypted;
};
constexpr std::array schemes{
    known_scheme{"valkey", servers::named, false},
    known_scheme{"valkeys", servers::named, true},
    known_scheme{"valkey+cluster", servers::named, false},
    known_scheme{"valkeys+cluster", servers::named, true},
    known_scheme{"valkey+sentinel", servers::of_sentinels, false},
    known_scheme{"valkeys+sentinel", servers::of_sentinels, true},
    known_scheme{"redis", servers::named, false},
    known_scheme{"rediss", servers::named, true},
    known_scheme{"redis+ssl", servers::named, true},
    known_scheme{"redis+tls", servers::named, true},
    known_scheme{"redis+cluster", servers::named, false},
    known_scheme{"rediss+cluster", servers::named, true},
    known_scheme{"redis+sentinel", servers::of_sentinels, false},
    known_scheme{"rediss+sentinel", servers::of_sentinels, true},
    known_scheme{"redis-sentinel", servers::of_sentinels, false},
    known_scheme{"rediss-sentinel", servers::of_sentinels, true},
    known_scheme{"tcp", servers::named, false},
    known_scheme{"unix", servers::at_a_socket, false},
    known_scheme{"valkey+unix", servers::at_a_socket, false},
    known_scheme{"redis+unix", servers::at_a_socket, false},
    known_scheme{"redis-socket", servers::at_a_socket, false},
    known_scheme{"redis+socket", servers::at_a_socket, false},
};

const known_scheme* find_scheme(std::string_view name) {
    // NOLINTNEXTLINE(readability-qualified-auto): with MSVC it is no pointer
    const auto found = std::find_if(schemes.begin(), schemes.end(),
                                    [name = urls::lower(name)](const auto& s) { return s.name == name; });
    return found == schemes.end() ? nullptr : found;
}

// Whether the scheme that ends at `colon` follows other text: "URL=valkey://h", "valkey://a:1,valkey://b:1".
bool begins_before(std::string_view text, std::size_t colon) {
    const auto before = text.find_last_of(" \t\r\n,;=:'\"", colon - 1);
    return colon > 0 && before != std::string_view::npos &&
           find_scheme(text.substr(before + 1, colon - before - 1)) != nullptr;
}

// For a text that cannot be parsed: the problem, if it contains more than one URL; otherwise empty.
std::string more_than_a_url(std::string_view text) {
    const auto first = text.find("://");
    if (first == std::string_view::npos) return {};
    if (begins_before(text, first)) return "there is text before the URL; leave it out";
    for (auto at = text.find("://", first + 1); at != std::string_view::npos; at = text.find("://", at + 1)) {
        if (begins_before(text, at))
            return "there are several URLs; list all hosts in one URL: valkey://host:port,host:port";
    }
    return {};
}

// Sets the user or the password. Returns false if an option has set another value.
bool take_said(std::string& field, std::string text) {
    const bool agree = field.empty() || text.empty() || field == text;
    if (!text.empty()) field = std::move(text);
    return agree;
}

// Reads "user:password". Options may have set one of the two.
result<void> take_user(config& c, std::string_view text) {
    const auto colon = std::min(text.find(':'), text.size());
    auto username = urls::decoded(text.substr(0, colon), in_password, "@ ");
    if (!username) return std::move(username).error();
    auto password = urls::decoded(text.substr(std::min(colon + 1, text.size())), in_password, "@ ");
    if (!password) return std::move(password).error();
    if (!take_said(c.username, *std::move(username)) || !take_said(c.password, *std::move(password))) {
        return urls::bad_url("the user or password before the host differs from that in the options");
    }
    // ":@" and "default:@" are what templates give for an empty password.
    if (text == "default:" && c.password.empty()) c.username.clear();
    if (c.password.empty() && !c.username.empty())
        return urls::bad_url("there is a user but no password: write user:password@, or :password@");
    return {};
}

// The segments of a path. Double slashes give empty segments, which are dropped at the end of the path.
result<std::vector<std::string>> segments_of(std::string_view path) {
    std::vector<std::string> all;
    while (!path.empty()) {
        path.remove_prefix(1);
        const auto end = std::min(path.find('/'), path.size());
        // A path with an @ would be the rest of a password.
        auto segment = urls::decoded(path.substr(0, end), "the path", "@");
        if (!segment) return std::move(segment).error();
        all.push_back(*std::move(segment));
        path.remove_prefix(end);
    }
    while (!all.empty() && all.back().empty()) all.pop_back();
    return all;
}

// Reads "/database"; for sentinels "/service/database", or "/database#service" as Lettuce writes it. Options take
// precedence over the path, as in the clients that have such options.
result<void> take_path(config& c, const urls::url_parts& parts, bool sentinels) {
    auto read = segments_of(parts.path);
    if (!read) return std::move(read).error();
    auto segments = *std::move(read);
    if (parts.fragment == "insecure" && c.tls.enabled && !sentinels) {  // redis-rs
        c.tls.verify = tls_verify::none;
    } else if (parts.fragment) {
        auto service = urls::decoded(*parts.fragment, "the part after the #", "@/");
        if (!service || service->empty() || !sentinels || !c.service.empty()) {
            return urls::bad_url("the part after the # has no meaning here; in a password, write %23 for the #");
        }
        c.service = *std::move(service);
    }
    if (sentinels && c.service.empty()) {
        if (segments.empty() || segments.front().empty())
            return urls::bad_url("the service is missing: valkey+sentinel://sentinel,sentinel/service");
        c.service = segments.front();
        segments.erase(segments.begin());
    }
    std::erase(segments, "");
    if (segments.empty()) return {};
    const auto database = urls::number(segments.front());
    if (!database || *database > std::numeric_limits<int>::max() || segments.size() > 1) {
        return urls::bad_url(sentinels ? "the part after the service is not the number of a database: /service/2"
                                       : "the URL's path is not the number of a database: valkey://host:port/2");
    }
    if (c.database < 0) c.database = static_cast<int>(*database);
    return {};
}

result<std::vector<endpoint>> read_seeds(const urls::url_parts& parts, servers kind) {
    if (kind != servers::at_a_socket) {
        return urls::read_hosts(parts.hosts, kind == servers::of_sentinels ? default_sentinel_port : default_port);
    }
    auto at = urls::read_socket(parts);
    if (!at) return std::move(at).error();
    return std::vector{*std::move(at)};
}

result<config> read_url(std::string_view url) {
    if (url.contains('\0')) return urls::bad_url(std::string{"the URL "} + base::has_zero_bytes);
    const auto parts = urls::split(url);
    if (!parts && urls::has_options_among_hosts(url)) return urls::read_hosts(url, default_port).error();
    if (!parts && urls::may_be_socket(url)) return urls::bad_url("a Unix socket is written unix:///run/valkey.sock");
    if (!parts) return urls::bad_url("a URL looks like valkey://host:port; this one has no scheme");
    const auto* const scheme = find_scheme(parts->scheme);
    if (scheme == nullptr) {
        return urls::bad_url(
            "the URL's scheme is not known; use valkey:// or valkey+sentinel://, with TLS valkeys:// or "
            "valkeys+sentinel://");
    }
    const bool sentinels = scheme->kind == servers::of_sentinels;
    auto seeds = read_seeds(*parts, scheme->kind);
    if (!seeds) return std::move(seeds).error();
    config c;
    c.seeds = *std::move(seeds);
    c.tls.enabled = scheme->encrypted;
    // With one host, these schemes also work for a single server.
    if (scheme->name.ends_with("+cluster")) (c.seeds.size() > 1 ? c.cluster : c.may_be_cluster) = true;
    c.database = -1;  // not set yet
    const bool may_be_password = urls::cut_password(url).has_value();
    if (auto taken = urls::take_options(c, parts->query, may_be_password); !taken) return taken.error();
    if (!sentinels && !c.service.empty()) {
        return urls::bad_url("a service needs the URL of its sentinels: valkey+sentinel://sentinel,sentinel/service");
    }
    if (parts->user) {
        // redis-plus-plus, whose scheme this is, writes "tcp://password@host".
        const bool is_password = scheme->name == "tcp" && parts->user->find(':') == std::string_view::npos;
        if (auto taken = take_user(c, (is_password ? ":" : "") + std::string{*parts->user}); !taken)
            return taken.error();
    }
    if (scheme->kind == servers::at_a_socket) {
        if (c.tls.enabled) return urls::bad_url("a Unix socket cannot use TLS; leave it out");
    } else if (auto taken = take_path(c, *parts, sentinels); !taken) {
        return taken.error();
    }
    c.database = std::max(c.database, 0);
    return c;
}

}  // namespace

result<config> parse_url(std::string_view text) {
    if (text.size() > urls::longest_url) return urls::too_long("the URL", text.size());
    const auto url = urls::unwrapped(text);
    auto c = read_url(url);
    if (c) return c;
    if (const auto more = more_than_a_url(url); !more.empty()) return urls::bad_url(more);
    const auto cut = urls::cut_password(url);
    const auto remedy = cut ? urls::how_to_write(*cut) : "";
    const auto& why = c.error().text();
    if (why.contains(remedy)) return c;
    return urls::bad_url(why + "; if it is part of the password, " + remedy);
}

}  // namespace valkeyxx
