#include "config/proxy_url.hpp"

#include <algorithm>
#include <utility>

#include "config/url_hosts.hpp"
#include "config/url_parts.hpp"
#include "config/url_text.hpp"

namespace valkeyxx {
namespace {

constexpr std::size_t longest_socks_text = 255;  // of user and password: their size is sent in one byte

proxy_protocol protocol_named(std::string_view scheme) {
    const std::string name = urls::lower(scheme);
    if (name == "socks5" || name == "socks5h") return proxy_protocol::socks5;
    return name == "http" ? proxy_protocol::http_connect : proxy_protocol::none;
}

}  // namespace

std::string urls::problem_of(const proxy_server& proxy) {
    if (!proxy) return {};
    if (proxy.address.host.empty() || proxy.address.is_unix_socket()) return "the proxy has no host";
    if (proxy.address.port == 0) return "the proxy has no port";
    if (proxy.username.empty() && !proxy.password.empty()) return "the proxy has a password but no user";
    if (proxy.protocol == proxy_protocol::socks5) {
        const bool fits = std::max(proxy.username.size(), proxy.password.size()) <= longest_socks_text;
        return fits ? "" : "the user or password of the SOCKS5 proxy is longer than 255 bytes";
    }
    const bool ambiguous = proxy.username.contains(':');
    return ambiguous ? "the user of the HTTP proxy has a colon, which Basic authentication does not allow" : "";
}

result<proxy_server> proxy_server::parse(std::string_view url) {
    if (url.size() > urls::longest_url) return urls::too_long("the URL of the proxy", url.size());
    proxy_server made;
    url = urls::trimmed(url);
    if (url.empty()) return made;
    const auto parts = urls::split(url);
    if (parts) made.protocol = protocol_named(parts->scheme);
    if (!made) return urls::bad_url("a proxy is written as socks5://host:port or http://host:port");
    const bool more = (!parts->path.empty() && parts->path != "/") || !parts->query.empty() || parts->fragment;
    if (more) {
        return urls::bad_url("there is text after the host and port of the proxy; in a password, encode / ? and #");
    }
    auto hosts = urls::read_hosts(parts->hosts, 0);
    if (!hosts || hosts->size() != 1) {
        return urls::bad_url("the host of the proxy is missing or wrong: write socks5://user:password@host:port");
    }
    made.address = std::move(hosts->front());
    if (parts->user) {
        const std::string where = "the user or password of the proxy";
        const auto colon = std::min(parts->user->find(':'), parts->user->size());
        auto username = urls::decoded(parts->user->substr(0, colon), where, "@ ");
        if (!username) return std::move(username).error();
        auto password = urls::decoded(parts->user->substr(std::min(colon + 1, parts->user->size())), where, "@ ");
        if (!password) return std::move(password).error();
        made.username = *std::move(username);
        made.password = *std::move(password);
    }
    if (const auto problem = urls::problem_of(made); !problem.empty()) return urls::bad_url(problem);
    return made;
}

}  // namespace valkeyxx
