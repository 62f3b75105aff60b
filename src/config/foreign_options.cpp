#include "config/foreign_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <utility>

#include "base/duration_text.hpp"
#include "config/url_text.hpp"

namespace valkeyxx::urls {
namespace {

using namespace std::string_view_literals;

std::optional<bool> flag(std::string_view text) {
    const auto word = lower(text);
    if (word == "true" || word == "yes" || word == "1") return true;
    if (word == "false" || word == "no" || word == "0") return false;
    return std::nullopt;
}

// "0.5" is in seconds: clients for Python and Go use seconds if there is no unit.
std::optional<std::chrono::milliseconds> seconds(std::string_view text) {
    if (const auto d = base::read_duration(text)) return d;
    const auto point = std::min(text.find('.'), text.size());
    const auto whole = number(text.substr(0, point));
    std::string thousandths{text.substr(std::min(point + 1, text.size()))};
    if (thousandths.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
    thousandths.resize(3, '0');
    if (!whole || *whole > 1'000'000) return std::nullopt;
    return std::chrono::milliseconds{*whole * 1000 + *number(thousandths)};
}

template <auto Member>
bool take_seconds(config& c, std::string_view text) {
    const auto d = seconds(text);
    if (d) c.*Member = *d;
    return d.has_value();
}

bool take_timeout(config& c, std::string_view text) {
    const auto d = base::read_duration(text);
    if (d) c.command_timeout = *d;
    return d.has_value();
}

// For values that other parts of the URL can set, too. An empty value sets nothing.
template <auto Member>
bool take_part(config& c, std::string_view text) {
    c.*Member = text;
    return true;
}

bool take_database(config& c, std::string_view text) {
    const auto n = number(text);
    if (!n || *n > 1'000'000'000) return false;
    c.database = static_cast<int>(*n);
    return true;
}

bool take_encryption(config& c, std::string_view text) {
    const auto wanted = flag(text);
    if (!wanted || (c.tls.enabled && !*wanted)) return false;
    c.tls.enabled = *wanted;
    return true;
}

// Python also has "optional", which means the same as "required" for a client.
bool take_requirements(config& c, std::string_view text) {
    auto word = lower(text);
    if (word.starts_with("cert_")) word.erase(0, 5);
    if (word == "none") c.tls.verify = tls_verify::none;
    return word == "none" || word == "optional" || word == "required";
}

bool take_check_of_names(config& c, std::string_view text) {
    const auto wanted = flag(text);
    if (wanted == false && c.tls.verify == tls_verify::full) c.tls.verify = tls_verify::chain;
    return wanted.has_value();
}

bool take_verify_peer(config& c, std::string_view text) {
    const auto word = lower(text);
    c.tls.verify = word == "none" ? tls_verify::none : word == "ca" ? tls_verify::chain : tls_verify::full;
    return word == "none" || word == "ca" || word == "full";
}

bool take_skip_verify(config& c, std::string_view text) {
    const auto wanted = flag(text);
    if (wanted == true) c.tls.verify = tls_verify::none;
    return wanted.has_value();
}

bool take_keep_alive(config& c, std::string_view text) {
    const auto wanted = flag(text);
    if (wanted == false) c.tcp_keepalive = {};
    return wanted.has_value();
}

constexpr auto true_or_false = "true or false"sv;
constexpr auto in_seconds = "a number of seconds, such as 5 or 0.5"sv;
constexpr auto with_unit =
    "a duration with its unit, such as 5s or 250ms: some clients count seconds, others milliseconds"sv;
constexpr auto encryption = "true or false, and cannot be false with valkeys:// or rediss://"sv;

// An option that differs only in its name.
constexpr foreign_option renamed(std::string_view theirs, std::string_view ours) {
    return {{theirs, {}, nullptr}, ours};
}

// Options of redis-py, Lettuce, go-redis, redis-rs, redis-plus-plus and Redis-Sentinel-Url.
constexpr std::array foreign{
    renamed("clientName", "client_name"),
    foreign_option{{"database", a_number, take_database}, "database"},
    foreign_option{{"db", a_number, take_database}, "database"},
    foreign_option{{"dial_timeout", in_seconds, take_seconds<&config::connect_timeout>}, "connect_timeout"},
    foreign_option{{"keep_alive", true_or_false, take_keep_alive}, "tcp_keepalive"},
    foreign_option{{"pass", "a password", take_part<&config::password>}, "password"},
    foreign_option{{"password", "a password", take_part<&config::password>}, "password"},
    foreign_option{{"read_timeout", in_seconds, take_seconds<&config::command_timeout>}, "command_timeout"},
    foreign_option{{"sentinelMasterId", "a service", take_part<&config::service>}, "service"},
    foreign_option{{"service_name", "a service", take_part<&config::service>}, "service"},
    foreign_option{{"skip_verify", true_or_false, take_skip_verify}, "skip_verify"},
    foreign_option{{"socket_connect_timeout", in_seconds, take_seconds<&config::connect_timeout>}, "connect_timeout"},
    foreign_option{{"socket_timeout", in_seconds, take_seconds<&config::command_timeout>}, "command_timeout"},
    foreign_option{{"ssl", encryption, take_encryption}, "ssl"},
    renamed("ssl_ca_certs", "tls_ca"),
    renamed("ssl_ca_path", "tls_ca_directory"),
    foreign_option{{"ssl_cert_reqs", "none, optional or required", take_requirements}, "ssl_cert_reqs"},
    renamed("ssl_certfile", "tls_certificate"),
    foreign_option{{"ssl_check_hostname", true_or_false, take_check_of_names}, "ssl_check_hostname"},
    renamed("ssl_keyfile", "tls_key"),
    renamed("ssl_password", "tls_key_password"),
    foreign_option{{"timeout", with_unit, take_timeout}, "command_timeout"},
    foreign_option{{"tls", encryption, take_encryption}, "ssl"},
    foreign_option{{"user", a_name, take_part<&config::username>}, "username"},
    foreign_option{{"username", a_name, take_part<&config::username>}, "username"},
    foreign_option{{"verifyPeer", "NONE, CA or FULL", take_verify_peer}, "verifyPeer"},
};

constexpr auto no_pool = "all threads share one connection to each node"sv;
constexpr auto bytes = "strings are sent and returned as bytes"sv;
constexpr auto by_repeat = "repeat and max_retries control retries"sv;

constexpr std::array<std::pair<std::string_view, std::string_view>, 15> without_counterpart{{
    {"decode_responses", bytes},
    {"encoding", bytes},
    {"health_check_interval", "ping_interval says when idle connections are checked"},
    {"lanes", "a client has one event loop; to use several cores, create one client for each core"},
    {"libraryName", "the client always sends its own name, valkeyxx"},
    {"libraryVersion", "the client always sends the version of valkeyxx"},
    {"max_connections", no_pool},
    {"min_idle_conns", no_pool},
    {"pool_size", no_pool},
    {"pool_timeout", no_pool},
    {"pushes", "messages always have their own connections"},
    {"retry_on_error", by_repeat},
    {"retry_on_timeout", by_repeat},
    {"socket_keepalive", "it is on by default; tcp_keepalive=0s turns it off"},
    {"write_timeout", "command_timeout covers the whole command"},
}};

}  // namespace

std::span<const foreign_option> foreign_options() {
    return foreign;
}

std::string_view why_without_counterpart(std::string_view name) {
    // NOLINTNEXTLINE(readability-qualified-auto): with MSVC it is no pointer
    const auto found = std::find_if(without_counterpart.begin(), without_counterpart.end(),
                                    [name](const auto& o) { return o.first == name; });
    return found == without_counterpart.end() ? ""sv : found->second;
}

}  // namespace valkeyxx::urls
