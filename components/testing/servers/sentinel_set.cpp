// Sentinels that get to know each other in a fraction of a second and still fail over safely.
#include "testing/servers/sentinel_set.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <stdexcept>
#include <utility>

#include "base/hex.hpp"
#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

namespace {

constexpr std::chrono::seconds long_wait{30};

// ping-period: a lost link is made again no sooner. tilt-period: a sentinel that was paused would else start no
// failover for 30 s.
constexpr std::array quick_links{"ask-period", "100",         "ping-period", "300", "min-link-reconnect-period",
                                 "100",        "tilt-period", "1000"};

// Quick discovery, for when nobody is replaced any more: see below. And when replicas are linked: one that was seen
// without a link is looked at again after a second, whatever is set.
constexpr std::array quick_news{"publish-period", "100", "info-period", "100"};

// Before any failover: a sentinel turns a promoted replica back when four publish-periods have passed. And it asks the
// other replicas once a second only whether they follow; it is not to wait for that. A replica is good enough to be
// promoted only if its INFO, which also comes once a second then, is younger than five ping-periods.
constexpr std::array safe_periods{"publish-period", "500", "info-period",          "500",
                                  "ping-period",    "500", "slave-reconf-timeout", "100"};

using fields = std::map<std::string, std::string>;

fields to_fields(const admin_reply& flat_pairs) {
    fields result;
    for (std::size_t i = 0; i + 1 < flat_pairs.items.size(); i += 2) {
        result[flat_pairs.items[i].text] = flat_pairs.items[i + 1].text;
    }
    return result;
}

// Any text as one word of a configuration file.
std::string config_word(const std::string& text) {
    std::string word = "\"";
    for (const char c : text) word += "\\x" + base::hex_of_number(c);
    return word + '"';
}

}  // namespace

sentinel_set::sentinel_set(sentinel_options options) : options_(std::move(options)) {
    if (options_.first_port != 0) claim_ports(options_.first_port, options_.sentinels + 1 + options_.replicas);
    servers_.emplace_back(base(false));
}

server_options sentinel_set::base(bool sentinel) {
    server_options o{.bind = options_.bind,
                     .password = sentinel ? options_.sentinel_password : options_.password,
                     .program = options_.program};
    if (options_.tls) {
        o.tls_port = next_port();
        o.extra = options_.tls(o.tls_port, sentinel);
    }
    if (options_.first_port != 0) {
        o.port =
            static_cast<std::uint16_t>(options_.first_port + (sentinel ? sentinels() : options_.sentinels + servers()));
    }
    if (options_.proxies) {
        const auto chosen = std::exchange(o.port, ports_.emplace_back().number());
        const auto& proxy = proxies_.try_emplace(o.port, o.port, "127.0.0.1", options_.filters, chosen).first->second;
        if (sentinel) {
            o.sentinel_config = "sentinel announce-port " + std::to_string(proxy.port()) + "\n";
        } else {
            o.extra.insert(o.extra.end(), {"--replica-announce-port", std::to_string(proxy.port())});
        }
    }
    if (!sentinel) o.extra.insert(o.extra.end(), options_.extra.begin(), options_.extra.end());
    return o;
}

std::uint16_t sentinel_set::client_port(const valkey_server& node) const {
    return options_.proxies ? proxies_.at(node.port()).port() : node.secure_port();
}

bool sentinel_set::is_calm() {
    return std::all_of(sentinels_.begin(), sentinels_.end(), [this](auto& one) {
        return to_fields(one.admin().call({"SENTINEL", "MASTER", name()}))["flags"] == "master";
    });
}

void sentinel_set::wait() {
    if (sentinels_.empty()) {
        // One after the other: a replica that finds no primary, or a sentinel that finds no replica, tries again late
        // only.
        server(0).wait();
        start_replicas();
        for (auto& one : servers_) one.wait();
        poll_until("replicas to be linked", [this] { return all_follow(server(0)); });
        start_sentinels();
    }
    for (auto& one : servers_) one.wait();
    for (auto& one : sentinels_) one.wait();
    set_periods(quick_links);
    await_links();
    set_periods(quick_news);
    await_agreement();
    set_periods(safe_periods);
}

void sentinel_set::start_replicas() {
    for (int i = 0; i < options_.replicas; ++i) {
        auto one = base(false);
        const arguments primary{"--replicaof", first_host(), std::to_string(client_port(server(0)))};
        one.extra.insert(one.extra.begin(), primary.begin(), primary.end());
        servers_.emplace_back(std::move(one));
    }
}

void sentinel_set::start_sentinels() {
    const auto line = [this](const std::string& directive, const std::string& value) {
        return "sentinel " + directive + " " + options_.name + " " + value + "\n";
    };
    const auto quorum = std::to_string(options_.sentinels / 2 + 1);
    auto config = options_.sentinel_lines;
    config += line("monitor", first_host() + " " + std::to_string(client_port(server(0))) + " " + quorum) +
              line("down-after-milliseconds", std::to_string(options_.down_after.count())) +
              line("failover-timeout", "3000") + line("parallel-syncs", "2");
    if (!options_.password.empty()) config += line("auth-pass", config_word(options_.password));
    if (!options_.sentinel_password.empty())
        config += "sentinel sentinel-pass " + config_word(options_.sentinel_password) + "\n";
    for (int i = 0; i < options_.sentinels; ++i) {
        auto one = base(true);
        one.sentinel_config += config;
        sentinels_.emplace_back(std::move(one));
    }
}

void sentinel_set::set_periods(std::span<const char* const> periods) {
    if (!is_7_or_newer(server_binary())) return;  // everything then takes some seconds more
    admin::request command{"SENTINEL", "DEBUG"};
    command.insert(command.end(), periods.begin(), periods.end());
    for (auto& one : sentinels_) one.admin()(command);
}

// Sentinels have strays follow, too, but wait for seconds in case they are wrong.
void sentinel_set::await_links() {
    poll_until(
        "servers to follow the primary that sentinels name",
        [this] {
            const auto& now = primary();
            if (!is_calm() || now.role() != "primary") return false;
            const auto port = std::to_string(client_port(now));
            for (auto& one : servers_) {
                if (&one == &now) continue;
                auto admin = one.admin();
                const auto role = admin.call({"ROLE"}).items;
                if (role.at(0).text == "slave" && role.at(2).text == port) continue;
                admin({"REPLICAOF", first_host(), port});
            }
            return all_follow(now);
        },
        long_wait);
}

bool sentinel_set::all_follow(const valkey_server& primary) {
    return std::all_of(servers_.begin(), servers_.end(),
                       [&](auto& one) { return &one == &primary || one.replication().is_linked; });
}

void sentinel_set::await_agreement() {
    poll_until(
        "sentinels to know all",
        [this] {
            primary();
            return std::all_of(sentinels_.begin(), sentinels_.end(), [this](auto& one) { return knows_all(one); });
        },
        long_wait);
}

bool sentinel_set::knows_all(valkey_server& sentinel) {
    auto admin = sentinel.admin();
    auto facts = to_fields(admin.call({"SENTINEL", "MASTER", name()}));
    if (facts["flags"] != "master" || facts["num-slaves"] != std::to_string(options_.replicas) ||
        facts["num-other-sentinels"] != std::to_string(options_.sentinels - 1)) {
        return false;
    }
    for (const auto& replica : admin.call({"SENTINEL", "REPLICAS", name()}).items) {
        auto its = to_fields(replica);
        if (its["flags"] != "slave" || its["master-link-status"] != "ok") return false;
    }
    return admin({"SENTINEL", "CKQUORUM", name()}).rfind("OK", 0) == 0;
}

std::uint16_t sentinel_set::primary_port(int sentinel) {
    const auto reply = this->sentinel(sentinel).admin().call({"SENTINEL", "GET-MASTER-ADDR-BY-NAME", name()});
    if (reply.items.size() != 2) throw std::runtime_error("the sentinel names no primary for " + name());
    return static_cast<std::uint16_t>(std::stoi(reply.items[1].text));
}

std::string sentinel_set::primary_as_named(int sentinel) {
    return this->sentinel(sentinel).admin()({"SENTINEL", "GET-MASTER-ADDR-BY-NAME", name()});
}

valkey_server& sentinel_set::primary() {
    std::uint16_t named = 0;
    for (int i = 0; i < sentinels(); ++i) {
        if (!sentinel(i).is_answering()) continue;
        const auto port = primary_port(i);
        if (named != 0 && named != port) throw std::runtime_error("the sentinels name different primaries");
        named = port;
    }
    return server_at(named);
}

valkey_server& sentinel_set::server_at(std::uint16_t port) {
    for (auto& one : servers_) {
        if (client_port(one) == port) return one;
    }
    throw std::runtime_error("no server of this set has port " + std::to_string(port));
}

valkey_server& sentinel_set::replica(int which) {
    for (auto& one : servers_) {
        if (!one.is_answering() || one.role() != "replica") continue;
        if (which-- == 0) return one;
    }
    throw std::runtime_error("not that many running replicas now");
}

void sentinel_set::take_for_dead_after(std::chrono::milliseconds silence) {
    for (auto& one : sentinels_) {
        if (!one.is_answering()) continue;
        one.admin()({"SENTINEL", "SET", name(), "down-after-milliseconds", std::to_string(silence.count())});
    }
}

void sentinel_set::begin_failover(int by) {
    poll_until("a failover to begin", [&] {
        sentinel(by).admin()({"SENTINEL", "FAILOVER", name()});  // throws if it is refused
        return true;
    });
}

void sentinel_set::failover() {
    // Sentinels give up a failover that takes long, on a slow machine perhaps, and do not begin another by themselves.
    // They refuse it as long as they have had no recent news of a replica.
    auto& old = primary();
    std::chrono::steady_clock::time_point again{};
    poll_until(
        "sentinels to carry out a failover",
        [&] {
            if (&primary() != &old) return true;
            if (std::chrono::steady_clock::now() < again) return false;
            const auto reply = sentinel(0).admin().call({"SENTINEL", "FAILOVER", name()});
            const bool too_early = reply.text.contains("NOGOODSLAVE");
            again = std::chrono::steady_clock::now() + std::chrono::milliseconds{too_early ? 500 : 15'000};
            if (reply.is_error()) throw admin_error{reply.text};
            return false;
        },
        long_wait);
    wait_replaced(old);
}

void sentinel_set::wait_replaced(const valkey_server& old) {
    constexpr std::chrono::seconds soon{1};
    const bool sooner = options_.down_after > soon && !server_at(client_port(old)).is_answering();
    if (sooner) take_for_dead_after(soon);
    poll_until(
        "sentinels to name another primary",
        [&] {
            auto& now = primary();
            return &now != &old && now.role() == "primary";
        },
        long_wait);
    if (sooner) take_for_dead_after(options_.down_after);
}

void sentinel_set::heal() {
    for (auto* group : {&servers_, &sentinels_}) {
        for (auto& one : *group) {
            one.resume();
            if (!one.is_running()) one.start();
        }
    }
    wait();
}

std::string sentinel_set::url() const {
    const std::string scheme = options_.tls ? "valkeys+sentinel://" : "valkey+sentinel://";
    std::string text;
    for (const auto& one : sentinels_) {
        text += (text.empty() ? scheme : ",") + address_text(one.host(), client_port(one));
    }
    return text + "/" + name();
}

}  // namespace valkeyxx::testing
