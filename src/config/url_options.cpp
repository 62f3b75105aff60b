#include "config/url_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/duration_text.hpp"
#include "config/url_hosts.hpp"

namespace valkeyxx::urls {

std::optional<std::uint64_t> number(std::string_view text) {
    std::uint64_t n = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), n);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return n;
}

namespace {

using namespace std::string_view_literals;

template <auto Member>
bool take_duration(config& c, std::string_view text) {
    const auto d = base::read_duration(text);
    if (d) c.*Member = *d;
    return d.has_value();
}

template <auto Member>
bool take_number(config& c, std::string_view text) {
    const auto n = number(text);
    if (n) c.*Member = static_cast<std::remove_reference_t<decltype(c.*Member)>>(*n);
    return n.has_value() && *n <= 1'000'000'000;
}

bool take_protocol(config& c, std::string_view text) {
    c.protocol = text == "2" ? 2 : 3;
    return text == "2" || text == "3";
}

bool take_repeat(config& c, std::string_view text) {
    if (text == "at_most_once") c.repeat = repeat_policy::at_most_once;
    if (text == "at_least_once") c.repeat = repeat_policy::at_least_once;
    if (text == "exactly_once") c.repeat = repeat_policy::exactly_once;
    return text == "at_most_once" || text == "at_least_once" || text == "exactly_once";
}

constexpr std::array<std::pair<std::string_view, read_from>, 6> readers{{
    {"primary", read_from::primary},
    {"prefer_replica", read_from::prefer_replica},
    {"round_robin", read_from::round_robin},
    {"random", read_from::random},
    {"lowest_latency", read_from::lowest_latency},
    {"same_zone", read_from::same_zone},
}};

bool take_readers(config& c, std::string_view text) {
    const auto found = std::find_if(readers.begin(), readers.end(), [&](const auto& r) { return r.first == text; });
    if (found != readers.end()) c.reads = found->second;
    return found != readers.end();
}

bool take_replicas(config& c, std::string_view text) {
    auto hosts = read_hosts(text, default_port);
    if (!hosts) return false;
    c.replicas = *std::move(hosts);
    return true;
}

constexpr std::array<std::pair<std::string_view, retry_on>, 8> failures{{
    {"nothing", retry_on::nothing},
    {"connection", retry_on::connection},
    {"topology", retry_on::topology},
    {"not_ready", retry_on::not_ready},
    {"busy", retry_on::busy},
    {"resources", retry_on::resources},
    {"usual", retry_on::usual},
    {"everything", retry_on::everything},
}};

bool take_retry_on(config& c, std::string_view text) {
    c.retries = retry_on::nothing;
    for (;;) {
        const auto end = std::min(text.find(','), text.size());
        const auto found = std::find_if(failures.begin(), failures.end(),
                                        [&](const auto& known) { return known.first == text.substr(0, end); });
        if (found == failures.end()) return false;
        c.retries = c.retries | found->second;
        if (end == text.size()) return true;
        text.remove_prefix(end + 1);
    }
}

constexpr std::array<std::pair<std::string_view, retry_pauses>, 4> pauses{{
    {"spread", retry_pauses::spread},
    {"full_jitter", retry_pauses::full_jitter},
    {"equal_jitter", retry_pauses::equal_jitter},
    {"doubling", retry_pauses::doubling},
}};

bool take_pauses(config& c, std::string_view text) {
    const auto found = std::find_if(pauses.begin(), pauses.end(), [&](const auto& p) { return p.first == text; });
    if (found != pauses.end()) c.pauses = found->second;
    return found != pauses.end();
}

bool take_when_down(config& c, std::string_view text) {
    c.when_down = text == "fail" ? down_policy::fail : down_policy::wait;
    return text == "fail" || text == "wait";
}

bool take_when_full(config& c, std::string_view text) {
    c.when_full = text == "wait" ? full_policy::wait : full_policy::fail;
    return text == "fail" || text == "wait";
}

template <auto Member>
bool take_bytes(config& c, std::string_view text) {
    const auto n = number(text);
    if (n) c.*Member = static_cast<std::size_t>(*n);
    return n.has_value();
}

template <auto Member>
bool take_flag(config& c, std::string_view text) {
    c.*Member = text == "yes";
    return text == "yes" || text == "no";
}

// The option overrides the scheme.
bool take_cluster(config& c, std::string_view text) {
    c.may_be_cluster = false;
    c.never_cluster = text == "no";
    return take_flag<&config::cluster>(c, text);
}

template <auto Member>
bool take_text(config& c, std::string_view text) {
    c.*Member = text;
    return !text.empty();
}

template <auto Member>
bool take_secret(config& c, std::string_view text) {
    c.*Member = text;
    return true;  // any text is allowed
}

template <auto Member>
bool take_tls_text(config& c, std::string_view text) {
    c.tls.*Member = text;
    return !text.empty();
}

template <auto Member>
bool take_cache_duration(config& c, std::string_view text) {
    const auto d = base::read_duration(text);
    if (d) c.cache.*Member = *d;
    return d.has_value();
}

template <auto Member>
bool take_cache_size(config& c, std::string_view text) {
    const auto n = number(text);
    if (n) c.cache.*Member = static_cast<std::size_t>(*n);
    return n.has_value();
}

std::vector<std::string> list_of(std::string_view text) {
    std::vector<std::string> all;
    for (;;) {
        const auto end = std::min(text.find(','), text.size());
        all.emplace_back(text.substr(0, end));
        if (end == text.size()) return all;
        text.remove_prefix(end + 1);
    }
}

template <auto Member>
bool take_cache_list(config& c, std::string_view text) {
    c.cache.*Member = list_of(text);
    return std::none_of((c.cache.*Member).begin(), (c.cache.*Member).end(),
                        [](const auto& one) { return one.empty(); });
}

bool take_cache_eviction(config& c, std::string_view text) {
    const bool by_use = text == "least_frequently_used";
    c.cache.eviction = by_use ? cache_eviction::least_frequently_used : cache_eviction::least_recently_used;
    return by_use || text == "least_recently_used";
}

bool take_cache(config& c, std::string_view text) {
    c.cache.enabled = text == "yes";
    return text == "yes" || text == "no";
}

bool take_key_password(config& c, std::string_view text) {
    c.tls.private_key_password = text;
    return true;  // as with take_secret
}

bool take_tls_verify(config& c, std::string_view text) {
    c.tls.verify = text == "none" ? tls_verify::none : text == "chain" ? tls_verify::chain : tls_verify::full;
    return text == "none" || text == "chain" || text == "full";
}

bool take_tls_ocsp(config& c, std::string_view text) {
    c.tls.ocsp = text == "required" ? tls_ocsp::required : text == "off" ? tls_ocsp::off : tls_ocsp::if_present;
    return text == "off" || text == "if_present" || text == "required";
}

bool take_tls_version(config& c, std::string_view text) {
    c.tls.min_version = text == "1.3" ? tls_version::v1_3 : tls_version::v1_2;
    return text == "1.2" || text == "1.3";
}

bool take_proxy(config& c, std::string_view text) {
    auto parsed = proxy_server::parse(text);
    if (!parsed || !*parsed) return false;
    c.proxy = *std::move(parsed);
    return true;
}

// What the sentinels' TLS is like is known at the end, when all of the servers' is.
bool take_sentinel_tls(config& c, std::string_view text) {
    if (text == "no") c.sentinel_tls.emplace();
    return text == "yes" || text == "no";
}

// "CLIENT NO-TOUCH on;READONLY"
bool take_on_connect(config& c, std::string_view text) {
    c.on_connect.clear();
    while (true) {
        const auto end = std::min(text.find(';'), text.size());
        std::vector<std::string> words;
        for (auto rest = text.substr(0, end); !rest.empty();) {
            const auto size = std::min(rest.find(' '), rest.size());
            if (size != 0) words.emplace_back(rest.substr(0, size));
            rest.remove_prefix(std::min(size + 1, rest.size()));
        }
        if (words.empty()) return false;
        c.on_connect.push_back(std::move(words));
        if (end == text.size()) return true;
        text.remove_prefix(end + 1);
    }
}

constexpr auto a_duration = "a duration such as 250ms or 5s"sv;

constexpr auto yes_or_no = "yes or no"sv;

constexpr std::array ours{
    option{"auto_refresh", yes_or_no, take_flag<&config::auto_refresh>},
    option{"availability_zone", a_name, take_text<&config::availability_zone>},
    option{"cache", yes_or_no, take_cache},
    option{"cache_commands", "names of commands, separated by commas", take_cache_list<&cache_options::commands>},
    option{"cache_eviction", "least_recently_used or least_frequently_used", take_cache_eviction},
    option{"cache_excluded_commands", "names of commands, separated by commas",
           take_cache_list<&cache_options::excluded_commands>},
    option{"cache_excluded_key_prefixes", "beginnings of keys, separated by commas",
           take_cache_list<&cache_options::excluded_key_prefixes>},
    option{"cache_key_prefixes", "beginnings of keys, separated by commas",
           take_cache_list<&cache_options::key_prefixes>},
    option{"cache_longest_ttl", a_duration, take_cache_duration<&cache_options::longest_ttl>},
    option{"cache_max_bytes", a_number, take_cache_size<&cache_options::max_bytes>},
    option{"cache_max_entry_bytes", a_number, take_cache_size<&cache_options::max_entry_bytes>},
    option{"cache_max_silence", a_duration, take_cache_duration<&cache_options::max_silence>},
    option{"cache_check_interval", a_duration, take_cache_duration<&cache_options::check_interval>},
    option{"client_name", a_name, take_text<&config::client_name>},
    option{"cluster", yes_or_no, take_cluster},
    option{"command_timeout", a_duration, take_duration<&config::command_timeout>},
    option{"connect_timeout", a_duration, take_duration<&config::connect_timeout>},
    option{"delay_writes", yes_or_no, take_flag<&config::delay_writes>},
    option{"dynamic_seeds", yes_or_no, take_flag<&config::dynamic_seeds>},
    option{"framework", a_name, take_text<&config::framework>},
    option{"limit_blocking", yes_or_no, take_flag<&config::limit_blocking>},
    option{"limit_by_latency", yes_or_no, take_flag<&config::limit_by_latency>},
    option{"blocking_check_interval", a_duration, take_duration<&config::blocking_check_interval>},
    option{"exclusive_idle_timeout", a_duration, take_duration<&config::exclusive_idle_timeout>},
    option{"max_bytes_in_flight", a_number, take_bytes<&config::max_bytes_in_flight>},
    option{"max_exclusive_connections", a_number, take_number<&config::max_exclusive_connections>},
    option{"max_in_flight", a_number, take_number<&config::max_in_flight>},
    option{"max_in_flight_per_shard", a_number, take_number<&config::max_in_flight_per_shard>},
    option{"max_bytes_in_flight_per_shard", a_number, take_bytes<&config::max_bytes_in_flight_per_shard>},
    option{"max_redirects", a_number, take_number<&config::max_redirects>},
    option{"max_reply_bytes", a_number, take_bytes<&config::max_reply_bytes>},
    option{"max_reply_values", a_number, take_bytes<&config::max_reply_values>},
    option{"max_retries", a_number, take_number<&config::max_retries>},
    option{"max_retry_delay", a_duration, take_duration<&config::max_retry_delay>},
    option{"max_staleness", a_duration, take_duration<&config::max_staleness>},
    option{"min_other_sentinels", a_number, take_number<&config::min_other_sentinels>},
    option{"channels_by_slot", yes_or_no, take_flag<&config::channels_by_slot>},
    option{"confirmed_by", a_number, take_number<&config::confirmed_by>},
    option{"min_replicas_acknowledging", a_number, take_number<&config::min_replicas_acknowledging>},
    option{"no_evict", yes_or_no, take_flag<&config::no_evict>},
    option{"no_touch", yes_or_no, take_flag<&config::no_touch>},
    option{"io_thread", yes_or_no, take_flag<&config::io_thread>},
    option{"on_connect", "commands, separated by semicolons", take_on_connect},
    option{"once_prefix", a_name, take_text<&config::once_prefix>},
    option{"protocol", "2 or 3", take_protocol},
    option{"proxy", "socks5://host:port or http://host:port, if required with user:password@ before the host",
           take_proxy},
    option{"read_from", "primary, prefer_replica, round_robin, random, lowest_latency or same_zone", take_readers},
    option{"read_own_writes", yes_or_no, take_flag<&config::read_own_writes>},
    option{"refresh_every", a_duration, take_duration<&config::refresh_every>},
    option{"refresh_interval", a_duration, take_duration<&config::refresh_interval>},
    option{"remap_seeds", yes_or_no, take_flag<&config::remap_seeds>},
    option{"repeat", "at_most_once, at_least_once or exactly_once", take_repeat},
    option{"replicas", "hosts with their ports, separated by commas: host:6379,[::1]:6380", take_replicas},
    option{"require_full_coverage", yes_or_no, take_flag<&config::require_full_coverage>},
    option{"retry_delay", a_duration, take_duration<&config::retry_delay>},
    option{"retry_on", "a list of connection, topology, not_ready, busy and resources, or usual, everything or nothing",
           take_retry_on},
    option{"retry_pauses", "spread, full_jitter, equal_jitter or doubling", take_pauses},
    option{"sentinel_command_timeout", a_duration, take_duration<&config::sentinel_command_timeout>},
    option{"sentinel_connect_timeout", a_duration, take_duration<&config::sentinel_connect_timeout>},
    option{"sentinel_events", yes_or_no, take_flag<&config::sentinel_events>},
    option{"sentinel_password", "a password", take_secret<&config::sentinel_password>},
    option{"sentinel_tls", yes_or_no, take_sentinel_tls},
    option{"sentinel_username", a_name, take_text<&config::sentinel_username>},
    option{"ping_interval", a_duration, take_duration<&config::ping_interval>},
    option{"subscription_timeout", a_duration, take_duration<&config::subscription_timeout>},
    option{"suspect_after", a_duration, take_duration<&config::suspect_after>},
    option{"tcp_keepalive", a_duration, take_duration<&config::tcp_keepalive>},
    option{"tcp_user_timeout", a_duration, take_duration<&config::tcp_user_timeout>},
    option{"tls_ca", a_file, take_tls_text<&tls_options::ca_file>},
    option{"tls_ca_directory", a_folder, take_tls_text<&tls_options::ca_directory>},
    option{"tls_certificate", a_file, take_tls_text<&tls_options::certificate_file>},
    option{"tls_cipher_suites", "a list of cipher suites", take_tls_text<&tls_options::cipher_suites>},
    option{"tls_ciphers", "a list of ciphers", take_tls_text<&tls_options::ciphers>},
    option{"tls_key", a_file, take_tls_text<&tls_options::private_key_file>},
    option{"tls_key_password", "a password", take_key_password},
    option{"tls_min_version", "1.2 or 1.3", take_tls_version},
    option{"tls_ocsp", "off, if_present or required", take_tls_ocsp},
    option{"tls_server_name", a_name, take_tls_text<&tls_options::server_name>},
    option{"tls_verify", "full, chain or none", take_tls_verify},
    option{"when_down", "wait or fail", take_when_down},
    option{"when_full", "fail or wait", take_when_full},
};

}  // namespace

std::span<const option> own_options() {
    return ours;
}

}  // namespace valkeyxx::urls
