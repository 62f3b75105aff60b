// The promise of the README: with its settings, no acknowledged write is lost or doubled when primaries die whose
// replicas lag. VALKEYXX_FAILOVER_ROUNDS sets the number of failovers; `make failovers` runs 20.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iostream>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "support/environment.hpp"
#include "support/features.hpp"

#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::failover_rounds_test {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
using clock = std::chrono::steady_clock;

constexpr auto with_confirmation = "repeat=exactly_once&confirmed_by=1&command_timeout=60s";
constexpr auto without_confirmation = "repeat=exactly_once&command_timeout=60s";

constexpr std::size_t callers = 64;  // half of them are threads, the others chains of callbacks
constexpr auto pause_between_calls = 20ms;
// In a cluster of three shards, each has one of these.
constexpr std::array<const char*, 3> tags{"{a}", "{b}", "{c}"};

// --- what the callers do ---

/// One change of a key that can be found afterwards. All callers share the counters, lists and hashes.
struct change {
    enum class kind : std::uint8_t { set, increment, push, field };
    enum class outcome : std::uint8_t { acknowledged, may_have_run, has_not_run };

    kind what;
    std::string key;
    std::string token;  ///< unique: the value, element or field
    outcome how = outcome::has_not_run;
    std::int64_t reply = 0;  ///< of INCR and HSET
};

/// Makes calls one after the other, and keeps what the client has said about each change.
class caller {
  public:
    using call = std::variant<command<value>, pipeline, transaction>;

    explicit caller(std::size_t number) : number_{number}, random_{static_cast<std::uint32_t>(number + 1)} {}

    [[nodiscard]] bool is_thread() const { return number_ % 2 == 0; }

    call begin() {
        first_open_ = changes_.size();
        waits_since_ = clock::now();
        const std::string tag = any_tag();
        switch (random_() % 7) {
            case 0:
                return add(change::kind::set, random_() % 2 == 0 ? tag : "");
            case 1:
                return add(change::kind::increment, tag);
            case 2:
                return add(change::kind::push, tag);
            case 3:
                return add(change::kind::field, tag);
            case 4:
                return scripted(tag);
            case 5:
                if (has_transactions_) return batch<transaction>(tag, tag, tag);
                [[fallthrough]];
            default: {
                const std::string second = any_tag();
                return batch<pipeline>(tag, second, any_tag());
            }
        }
    }

    void end(const result<value>& done) {
        for (std::size_t i = first_open_; i < changes_.size(); ++i) note(changes_[i], done);
        count_call();
    }
    void end(const pipeline_result& done) {
        for (std::size_t i = 0; i < done.size(); ++i) note(changes_[first_open_ + i], done.get<value>(i));
        count_call();
    }
    void end(const result<pipeline_result>& done) {
        if (done) return end(*done);
        end(result<value>{done.error()});
    }

    /// These two may be called by any thread.
    [[nodiscard]] std::size_t calls() const { return calls_; }
    [[nodiscard]] bool has_waited(clock::duration time) const { return waits_since_.load() < clock::now() - time; }

    [[nodiscard]] const std::vector<change>& changes() const { return changes_; }
    /// Those that a failover does not excuse.
    [[nodiscard]] const std::vector<error>& errors() const { return errors_; }

  private:
    std::string any_tag() { return tags.at(random_() % tags.size()); }

    command<value> add(change::kind what, const std::string& tag) {
        const std::string token = std::to_string(number_) + '.' + std::to_string(changes_.size());
        const auto key = [&](const std::string& name) {
            return changes_.emplace_back(change{.what = what, .key = tag + name, .token = token}).key;
        };
        if (what == change::kind::set) return raw<value>("SET", key(token), token);
        if (what == change::kind::increment) return raw<value>("INCR", key("counter"));
        if (what == change::kind::push) return raw<value>("RPUSH", key("list"), token);
        return raw<value>("HSET", key("hash"), token, token);
    }

    command<value> scripted(const std::string& tag) {
        static const script push_and_count{"redis.call('RPUSH', KEYS[1], ARGV[1]) return redis.call('INCR', KEYS[2])"};
        add(change::kind::push, tag);
        add(change::kind::increment, tag);
        const change& push = changes_[first_open_];
        return push_and_count.call<value>({push.key, changes_.back().key}, push.token);
    }

    template <class Batch>
    Batch batch(const std::string& first, const std::string& second, const std::string& third) {
        Batch all;
        all.add(add(change::kind::set, first));
        all.add(add(change::kind::increment, second));
        all.add(add(change::kind::push, third));
        return all;
    }

    void note(change& one, const result<value>& done) {
        if (done) {
            one.how = change::outcome::acknowledged;
            one.reply = done->view().as_integer().value_or(0);
            return;
        }
        one.how = done.error().may_have_run() ? change::outcome::may_have_run : change::outcome::has_not_run;
        // A second run of a SET could undo a later write for its key. Only the single call of a thread has no order
        // with such a write.
        const bool has_order = !is_thread() || changes_.size() - first_open_ > 1;
        const bool is_excused = one.what == change::kind::set && has_order && done.error().may_have_run() &&
                                done.error() != errc::timed_out;
        if (!is_excused) errors_.push_back(done.error());
    }

    void count_call() {
        waits_since_ = clock::time_point::max();
        ++calls_;
    }

    std::size_t number_;
    std::minstd_rand random_;
    bool has_transactions_ = server_has("exactly-once transactions");
    std::vector<change> changes_;
    std::size_t first_open_ = 0;  // the first change of the call in progress
    std::vector<error> errors_;
    std::atomic<std::size_t> calls_ = 0;
    std::atomic<clock::time_point> waits_since_ = clock::time_point::max();
};

/// All callers at work. The threads share one client, and the callbacks another one.
template <class Client, class AsyncClient>
class load {
  public:
    explicit load(const std::string& url) : client_{url}, async_client_{loop_, url} {
        for (std::size_t i = 0; i < callers; ++i) callers_.emplace_back(i);
        for (caller& who : callers_) {
            if (who.is_thread()) {
                threads_.emplace_back([this, &who] { run_thread(who); });
            } else {
                run_callbacks(who, timers_.emplace_back(loop_));
            }
        }
        threads_.emplace_back([this] { loop_.run(); });
    }
    load(const load&) = delete;
    load& operator=(const load&) = delete;
    ~load() {
        stopping_ = true;
        client_.close();
        loop_.stop();
        for (auto& one : threads_) one.join();
        async_client_.close();
    }

    [[nodiscard]] std::size_t calls() const {
        std::size_t sum = 0;
        for (const caller& one : callers_) sum += one.calls();
        return sum;
    }
    [[nodiscard]] bool have_all_waited(clock::duration time) const {
        return std::ranges::all_of(callers_, [time](const caller& one) { return one.has_waited(time); });
    }
    /// Throws if the call of a caller does not end.
    void await_calls_of_each(std::size_t count) const {
        std::vector<std::size_t> before;
        for (const caller& one : callers_) before.push_back(one.calls());
        for (std::size_t i = 0; i < callers; ++i) {
            poll_until(
                "caller " + std::to_string(i) + " to go on", [&] { return callers_[i].calls() >= before[i] + count; },
                30s);
        }
    }
    /// Lets the calls in progress end.
    const std::deque<caller>& finish() {
        stopping_ = true;
        poll_until("the last calls to end", [this] { return stopped_ == callers; });
        return callers_;
    }
    [[nodiscard]] std::uint64_t found_done() const {
        return client_.statistics().found_done + async_client_.statistics().found_done;
    }

  private:
    void run_thread(caller& who) {
        while (!stopping_) {
            std::visit([&](const auto& call) { who.end(run(call)); }, who.begin());
            std::this_thread::sleep_for(pause_between_calls);  // part of the load
        }
        ++stopped_;
    }
    pipeline_result run(const pipeline& call) { return client_.execute(call); }
    template <class Call>
    auto run(const Call& call) {
        return client_.try_execute(call);
    }

    void run_callbacks(caller& who, asio::steady_timer& timer) {
        if (stopping_) {
            ++stopped_;
            return;
        }
        const auto go_on = [this, &who, &timer](const auto& done) {
            who.end(done);
            timer.expires_after(pause_between_calls);
            timer.async_wait([this, &who, &timer](boost::system::error_code) { run_callbacks(who, timer); });
        };
        caller::call next = who.begin();
        if (auto* const one = std::get_if<command<value>>(&next)) {
            async_client_.execute(std::move(*one), [go_on](const result<value>& done) { go_on(done); });
        } else if (auto* const several = std::get_if<pipeline>(&next)) {
            async_client_.execute(std::move(*several), [go_on](const pipeline_result& done) { go_on(done); });
        } else {
            async_client_.execute(std::get<transaction>(std::move(next)),
                                  [go_on](const result<pipeline_result>& done) { go_on(done); });
        }
    }

    asio::io_context loop_;
    std::deque<caller> callers_;
    std::deque<asio::steady_timer> timers_;
    std::atomic<bool> stopping_ = false;
    std::atomic<std::size_t> stopped_ = 0;
    Client client_;
    AsyncClient async_client_;
    std::vector<std::thread> threads_;
};

// --- what the servers have afterwards ---

struct findings {
    std::size_t acknowledged = 0;
    std::size_t missing = 0;  ///< acknowledged, and not there
    std::size_t doubled = 0;  ///< there more often than they can have run
    std::size_t failed = 0;
    std::vector<error> errors;  ///< those of the failed ones that have no excuse
};

/// For a change that is there so many times.
void judge(const change& one, std::size_t times, findings& found) {
    if (one.how == change::outcome::acknowledged && times == 0) ++found.missing;
    if (times > (one.how == change::outcome::has_not_run ? 0U : 1U)) ++found.doubled;
}

// Each number up to the final one belongs to one INCR. The sum alone would let a lost and a doubled one cancel out.
void audit_counter(client& reader, const std::vector<const change*>& increments, findings& found) {
    const std::int64_t last = std::stoll(reader.execute(commands::get(increments.front()->key)).value_or("0"));
    std::set<std::int64_t> replies;
    std::size_t in_doubt = 0;
    for (const change* one : increments) {
        if (one->how == change::outcome::may_have_run) ++in_doubt;
        if (one->how != change::outcome::acknowledged) continue;
        if (one->reply > last || !replies.insert(one->reply).second) ++found.missing;
    }
    const std::size_t unclaimed = static_cast<std::size_t>(last) - replies.size();
    found.doubled += unclaimed - std::min(unclaimed, in_doubt);
}

void audit_list(client& reader, const std::vector<const change*>& pushes, findings& found) {
    const auto elements = reader.execute(commands::lrange(pushes.front()->key, 0, -1));
    const std::multiset<std::string> tokens{elements.begin(), elements.end()};
    for (const change* one : pushes) judge(*one, tokens.count(one->token), found);
}

// A second HSET of a field replies 0.
void audit_hash(client& reader, const std::vector<const change*>& fields, findings& found) {
    const auto stored = reader.execute(commands::hgetall(fields.front()->key));
    for (const change* one : fields) {
        const bool ran_twice = one->how == change::outcome::acknowledged && one->reply == 0;
        judge(*one, ran_twice ? 2 : stored.count(one->token), found);
    }
}

void audit_strings(client& reader, const std::vector<const change*>& sets, findings& found) {
    pipeline reads;
    for (const change* one : sets) reads.add(commands::get(one->key));
    const pipeline_result values = reader.execute(reads);
    for (std::size_t i = 0; i < sets.size(); ++i) {
        judge(*sets[i], values.get<std::optional<std::string>>(i).value() == sets[i]->token ? 1 : 0, found);
    }
}

findings audit(client& reader, const std::deque<caller>& all) {
    findings found;
    std::map<std::pair<change::kind, std::string>, std::vector<const change*>> groups;  // all SETs are one
    for (const caller& who : all) {
        found.errors.insert(found.errors.end(), who.errors().begin(), who.errors().end());
        for (const change& one : who.changes()) {
            groups[{one.what, one.what == change::kind::set ? "" : one.key}].push_back(&one);
            ++(one.how == change::outcome::acknowledged ? found.acknowledged : found.failed);
        }
    }
    for (const auto& [group, changes] : groups) {
        if (group.first == change::kind::set) audit_strings(reader, changes, found);
        if (group.first == change::kind::increment) audit_counter(reader, changes, found);
        if (group.first == change::kind::push) audit_list(reader, changes, found);
        if (group.first == change::kind::field) audit_hash(reader, changes, found);
    }
    return found;
}

// --- the rounds ---

template <class Load>
void lose_primary(deployment& servers, const std::string& key, const Load& work, bool confirms) {
    // The replica gets some writes whose replies are lost. The delay holds their next attempts back until the stall,
    // so that only their records at the next primary keep them from running twice.
    const endpoint victim = servers.primary_of(key);
    const int lost = servers.lost_replies();
    servers.delay(victim, 30ms);
    servers.lose_next_reply(commands::incr(key + "counter"));
    poll_until("a reply to be lost", [&] { return servers.lost_replies() > lost; });
    servers.stall_replication(key);
    servers.delay(victim, 0ms);

    const std::size_t enough = work.calls() + 8 * callers;
    poll_until("writes that the replica does not get",
               [&] { return work.calls() >= enough || (confirms && work.have_all_waited(150ms)); });
    servers.kill(victim);
    servers.fail_over(key);
    servers.revive(victim);
    work.await_calls_of_each(3);
}

template <class Client, class AsyncClient>
findings run_rounds(deployment& servers, const std::string& options) {
    const std::uint64_t rounds = number_from_environment("VALKEYXX_FAILOVER_ROUNDS", 2);
    const std::string url = servers.url(options);
    load<Client, AsyncClient> work{url};
    work.await_calls_of_each(3);
    for (std::uint64_t round = 0; round < rounds; ++round) {
        lose_primary(servers, tags.at(round % tags.size()), work, parse_url(url).value().confirmed_by != 0);
    }
    Client reader{url};
    findings found = audit(reader, work.finish());
    EXPECT_GT(work.found_done(), 0U);
    std::cout << options << ", " << rounds << " failovers: " << found.acknowledged << " writes acknowledged, "
              << found.missing << " missing, " << found.doubled << " doubled; " << found.failed << " failed, "
              << work.found_done() << " answered from a record\n";
    return found;
}

findings run_in_cluster(const std::string& options) {
    local_cluster servers{{.shards = 3, .replicas = 1, .automatic_failover = false}};
    return run_rounds<cluster, async_cluster>(servers, options);
}

findings run_with_sentinel(const std::string& options) {
    local_sentinel servers{{.replicas = 1, .automatic_failover = false}};
    return run_rounds<client, async_client>(servers, options);
}

void expect_each_write_once(const findings& found) {
    EXPECT_EQ(found.missing, 0U);
    EXPECT_EQ(found.doubled, 0U);
    for (const error& one : found.errors) ADD_FAILURE() << one.message();
}

TEST(failover_rounds, cluster_keeps_each_confirmed_write_once) {
    expect_each_write_once(run_in_cluster(with_confirmation));
}

TEST(failover_rounds, sentinel_service_keeps_each_confirmed_write_once) {
    expect_each_write_once(run_with_sentinel(with_confirmation));
}

TEST(failover_rounds, cluster_loses_writes_without_confirmation) {
    EXPECT_GT(run_in_cluster(without_confirmation).missing, 0U);
}

TEST(failover_rounds, sentinel_service_loses_writes_without_confirmation) {
    EXPECT_GT(run_with_sentinel(without_confirmation).missing, 0U);
}

}  // namespace
}  // namespace valkeyxx::testing::failover_rounds_test
