#include "cli/options/server_choice.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <utility>

#include <CLI/Error.hpp>

namespace valkeyxx::cli {

namespace {

constexpr const char* local_host = "127.0.0.1";
constexpr std::uint16_t default_port = 6379;

int number_in(const std::string& text, int least, int most, const std::string& what) {
    int number = -1;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (failure != std::errc{} || end != text.data() + text.size() || number < least || number > most) {
        throw CLI::ValidationError{what};
    }
    return number;
}

endpoint at_host(const std::string& host, const std::string& port) {
    const bool v6 = host.contains(':') && !host.starts_with('[');
    const auto read = parse_url("valkey://" + (v6 ? "[" + host + "]" : host));
    if (!read || host.find_first_of("/?#@,") != std::string::npos) {
        throw CLI::ValidationError{"-h: not a host name or address; use -p for a port and -u for a URL"};
    }
    const int number =
        number_in(port, 1, std::numeric_limits<std::uint16_t>::max(), "-p: the port must be a number from 1 to 65535");
    return {.host = read->seeds.front().host, .port = static_cast<std::uint16_t>(number)};
}

endpoint at_socket(const std::string& path) {
    if (path.empty()) throw CLI::ValidationError{"-s: the path of the Unix socket is empty"};
    return {.host = std::filesystem::absolute(path).lexically_normal(), .port = 0};
}

// A URL with a user but no password is an error, unless the password comes from elsewhere.
config parse_with_password(const std::string& url, bool has_password_elsewhere) {
    auto read = parse_url(url);
    const auto scheme = url.find("://");
    if (read || !has_password_elsewhere || scheme == std::string::npos) return std::move(read).value();
    const auto begin = scheme + 3;
    const auto at = url.substr(0, url.find_first_of("/?#", begin)).rfind('@');
    if (at == std::string::npos || at <= begin || url.find(':', begin) < at) return std::move(read).value();
    auto settings = parse_url(url.substr(0, at) + ":any" + url.substr(at)).value();
    settings.password.clear();
    return settings;
}

config read_url(const std::string& url, bool has_password_elsewhere) {
    config settings = parse_with_password(url, has_password_elsewhere);
    settings.may_be_cluster = false;  // the program asks each server itself, whatever the scheme is
    return settings;
}

bool has_password(const config& c) {
    return !(c.password.empty() && c.sentinel_password.empty() && c.tls.private_key_password.empty() &&
             c.proxy.password.empty());
}

// The first part of a URL that would be lost if the options replaced all of it; empty if there is none. A password is
// not such a part: it is meant for the servers of the URL, and another one that needs a password says so.
std::string_view part_left_unsaid(const std::string& url, const server_words& said) {
    const auto read = parse_url(url);
    if (!read || url.find_first_of("?#") != std::string::npos) return "further settings";
    if (read->database != 0 && !said.database) return "a database (-n)";
    if (read->tls.enabled && !said.has_tls) return "TLS (--tls)";
    if (!read->username.empty() && read->username != "default" && !said.has_user) return "a user (--user)";
    const endpoint& first = read->seeds.front();
    if (said.socket || first.is_unix_socket()) return "";
    if (!said.host && first.host != local_host && first.host != "localhost") return "a host (-h)";
    return !said.port && first.port != default_port ? "a port (-p)" : "";
}

// -h and -p each replace only their own part of the URL's address.
endpoint changed_address(const std::vector<endpoint>& seeds, const server_words& said) {
    const auto changed = [&said](const endpoint& seed) {
        const endpoint was = seed.is_unix_socket() ? endpoint{local_host, default_port} : seed;
        return at_host(said.host.value_or(was.host), said.port.value_or(std::to_string(was.port)));
    };
    endpoint first = changed(seeds.front());
    if (std::ranges::all_of(seeds, [&](const endpoint& seed) { return changed(seed) == first; })) return first;
    throw CLI::ValidationError{"--url has several servers: give both -h and -p"};
}

void take_server(config& c, const server_words& said) {
    if (said.has_address() && !c.replicas.empty()) {
        throw CLI::ValidationError{
            "-h, -p and -s name another server than the one of the replicas in --url: leave them out"};
    }
    if (said.socket && (said.host || said.port || c.tls.enabled || !c.service.empty())) {
        throw CLI::ValidationError{"-s cannot be combined with -h, -p, or a --url for TLS or Sentinel"};
    }
    if (said.has_address()) c.seeds = {said.socket ? at_socket(*said.socket) : changed_address(c.seeds, said)};
    if (said.database) {
        c.database = number_in(*said.database, 0, std::numeric_limits<int>::max(),
                               "-n: the database must be a number, such as 2");
    }
}

}  // namespace

chosen_servers choose_servers(const server_words& said, const surroundings& around) {
    // If a server is named here, the environment, including its password, is about another one.
    const bool named = said.has_address();
    if (named && !said.url && !around.url.empty()) {
        if (const std::string part{part_left_unsaid(around.url, said)}; !part.empty()) {
            throw CLI::ValidationError{
                "VALKEY_URL has " + part +
                ", which -h, -p and -s would drop: name the server in VALKEY_URL instead, or unset it"};
        }
    }
    const bool local = named || (around.url.empty() && (said.password || said.database));
    const std::string url = said.url ? *said.url : local ? std::string{"valkey://"} + local_host : around.url;
    if (url.empty()) throw CLI::ValidationError{"no server is given: use --url valkey://HOST:PORT or set VALKEY_URL"};
    if (said.password && said.password->empty()) throw CLI::ValidationError{"-a: the password is empty"};

    const bool elsewhere = said.password || said.password_follows || !around.password.empty();
    chosen_servers all{.settings = read_url(url, elsewhere), .shows_password = false};
    all.shows_password = said.password || (said.url && has_password(all.settings));
    if (said.password) {
        all.settings.password = *said.password;
    } else if (all.settings.password.empty()) {
        all.settings.password = around.password;
    }
    take_server(all.settings, said);
    return all;
}

}  // namespace valkeyxx::cli
