// A URL of servers or of a proxy, an address, or a duration on the command line. The input is read as each of these,
// and also written into a URL as its password.
#include <string>
#include <string_view>

#include "config/checked.hpp"
#include "fuzz/target.hpp"

#include <valkeyxx/config.hpp>

#include "cli/options/duration.hpp"

namespace valkeyxx::url_fuzz {
namespace {

using fuzz::require;

// Stands in many inputs of the corpus, and in no message of the library.
constexpr std::string_view secret = "Zq7xK";

void check_refusal(const error& why) {
    require(why == errc::invalid_url, "a URL is refused with invalid_url");
    require(why.text().starts_with("option \"") || !fuzz::contains(why.message(), secret),
            "an error quotes nothing of the URL but an unknown option");
    require(fuzz::is_one_line(why.message()), "an error has no control characters");
}

void read_servers(std::string_view url) {
    const auto read = parse_url(url);
    if (!read) {
        check_refusal(read.error());
        return;
    }
    require(!read->seeds.empty() && read->database >= 0, "a URL names a server and a database");
    for (const endpoint& seed : read->seeds) require(!seed.host.empty(), "a seed has a host");
    for (const auto servers :
         {read->service.empty() ? detail::layout::one_server : detail::layout::service, detail::layout::cluster}) {
        try {
            detail::checked(*read, servers);
        } catch (const exception& refused) {
            require(refused.error() == errc::invalid_argument, "settings are refused with invalid_argument");
        }
    }
}

void read_proxy(std::string_view url) {
    const auto read = proxy_server::parse(url);
    if (!read) {
        check_refusal(read.error());
    } else if (*read) {
        require(!read->address.host.empty() && read->address.port != 0, "a proxy has an address");
    }
}

void read_address(std::string_view text) {
    const auto read = parse_endpoint(text);
    if (!read || read->host.starts_with('[')) return;  // text() does not put a second pair of brackets around a name
    require(parse_endpoint(read->text()) == read, "an address is read as it was written");
}

void use_as_password(std::string_view password) {
    std::string url = "valkey://user:";
    for (const char c : password) url += '%' + fuzz::in_hex(c);
    const auto read = parse_url(url + "@host");
    require(read && read->password == password, "any password can be percent-encoded");
}

void use_without_encoding(std::string_view start) {
    const std::string password = std::string{start}.append(secret);
    for (const std::string& url : {"valkey://user:" + password + "@host", "valkey://host?password=" + password}) {
        const auto read = parse_url(url);
        require(read || !fuzz::contains(read.error().message(), secret), "an error does not quote a password");
    }
}

}  // namespace

void run(std::string_view input) {
    read_servers(input);
    read_proxy(input);
    read_address(input);
    use_without_encoding(input);
    if (const auto duration = cli::parse_duration(input)) require(duration->count() > 0, "a duration is positive");
    if (!input.empty()) use_as_password(input.substr(0, 16));
}

}  // namespace valkeyxx::url_fuzz
