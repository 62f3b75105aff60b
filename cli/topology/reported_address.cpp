#include "cli/topology/reported_address.hpp"

#include <arpa/inet.h>

#include <optional>
#include <string>

#include <boost/asio/ip/address.hpp>

#include "base/same_word.hpp"

namespace valkeyxx::cli {

namespace {

enum class machine : std::uint8_t { any, unspecified, loopback };

bool is_localhost(std::string_view name) noexcept {
    if (name.ends_with('.')) name.remove_suffix(1);
    const auto dot = name.rfind('.');
    return same_word(dot == std::string_view::npos ? name : name.substr(dot + 1), "localhost");
}

// In any notation that systems accept when they connect, such as 127.1. nullopt: it is a name.
std::optional<boost::asio::ip::address> numeric_address(const std::string& host) {
    namespace ip = boost::asio::ip;
    in_addr short_form{};
    if (::inet_aton(host.c_str(), &short_form) != 0) return ip::address_v4{ntohl(short_form.s_addr)};
    boost::system::error_code not_numeric;
    auto address = ip::make_address(host, not_numeric);
    if (not_numeric) return std::nullopt;
    if (address.is_v6() && address.to_v6().is_v4_mapped()) return ip::make_address_v4(ip::v4_mapped, address.to_v6());
    return address;
}

machine machine_at(std::string_view host) {
    if (is_localhost(host)) return machine::loopback;
    const auto address = numeric_address(std::string{host});
    if (!address) return machine::any;
    if (address->is_unspecified()) return machine::unspecified;
    return address->is_loopback() ? machine::loopback : machine::any;
}

}  // namespace

endpoint reached_at(const reported_address& told, std::string_view by, bool tls) {
    const auto preferred = tls ? told.tls_port : told.port;
    const auto other = tls ? told.port : told.tls_port;
    const machine where = machine_at(told.host);
    const bool beside_reporter =
        where == machine::unspecified || (where == machine::loopback && machine_at(by) == machine::any);
    return {.host = std::string{beside_reporter ? by : told.host}, .port = preferred != 0 ? preferred : other};
}

}  // namespace valkeyxx::cli
