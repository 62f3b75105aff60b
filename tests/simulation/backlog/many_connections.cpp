#include "backlog/many_connections.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "dice.hpp"
#include "laws/tested_client.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::simulation::backlog {
namespace many_connections {
namespace {

using namespace std::chrono_literals;

enum class user : std::uint8_t { pop, write_apart, pipeline_apart, confirmed_write, session };
enum class mishap : std::uint8_t { none, reset, silence, restart, migration };
enum class finish : std::uint8_t { release, deadline, cancel, close };

constexpr auto names_of_users = std::to_array<std::string_view>(
    {"blocking pops", "writes apart", "pipelines apart", "confirmed writes apart", "sessions"});
constexpr auto names_of_mishaps =
    std::to_array<std::string_view>({"no fault", "reset", "silence", "restart", "migration"});
constexpr auto names_of_finishes = std::to_array<std::string_view>({"release", "deadline", "cancel", "close"});

// No time depends on the number of calls.
constexpr duration time_to_start = 200ms;
constexpr duration time_to_wait = 2s;
constexpr duration time_until_given_up = 10s;
constexpr duration time_to_end = 20s;
constexpr duration time_to_be_idle = 60s;  // the default of config::exclusive_idle_timeout

struct crowd {
    user who = user::pop;
    std::size_t calls_per_connection = 1;  ///< the others wait in the pool
    bool has_one_key = false;              ///< in each of the two chunks of the first shard
    mishap fault = mishap::none;
    finish end = finish::release;
    bool lacks_descriptors = false;  ///< in the end; otherwise the server is full
};

class crowd_run {
  public:
    crowd_run(world& w, const crowd& c, std::size_t size) : world_{w}, crowd_{c}, size_{size} {}

    void go(step_log& log) {
        config settings = world_.settings.client;
        settings.max_exclusive_connections = size_ / crowd_.calls_per_connection;
        settings.command_timeout = crowd_.end == finish::deadline ? 10s : 60s;  // for pipelines
        client_ = laws::make_asynchronous_client(std::move(settings));
        name_keys();
        hold(true);
        for (std::size_t i = 0; i < size_; ++i) {
            start(i);
            world_.computer.sleep_for(time_to_start / static_cast<std::int64_t>(size_));
        }
        log.end("start");
        world_.computer.sleep_for(time_to_wait);
        if (ended_ != 0) world_.judgement.fail("a call has not waited: " + failure_);
        log.end("wait");
        strike();
        world_.computer.sleep_for(time_to_wait);
        log.end("fault");
        end_calls();
        log.end("end");
        if (crowd_.end == finish::close) return;
        const bool has_idle_connections = crowd_.end == finish::release && crowd_.fault == mishap::none;
        if (has_idle_connections) use_idle_connections();
        log.end("reuse", 450);
        if (has_idle_connections) run_short();
        log.end("shortage");
        hold(false);
        world_.computer.sleep_for(time_to_be_idle + time_to_wait);
        log.end("idle");
        client_->close();
    }

  private:
    [[nodiscard]] node& owner_of(const std::string& key) const {
        return world_.nodes.at(world_.nodes.owner(world_.keys.chunk_of(key_slot(key))));
    }

    // The later calls are for the first chunk, which is the one that moves.
    void name_keys() {
        for (std::size_t n = 0; keys_.size() < size_; ++n) {
            const bool is_new = !crowd_.has_one_key || keys_.size() % (size_ / 2) == 0;
            std::string name = is_new ? "k" + std::to_string(n) : keys_.back();
            const chunk_index wanted = keys_.size() < size_ / 2 ? 1 : 0;
            if (world_.keys.chunk_of(key_slot(name)) == wanted) keys_.push_back(std::move(name));
        }
    }

    // Pops wait by themselves.
    void hold(bool is_held) const {
        const time_point until = is_held ? time_point::max() : time_point{};
        for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
            node& n = world_.nodes.at(static_cast<int>(i));
            if (crowd_.who == user::confirmed_write) {
                n.stream.stalled_until = until;
            } else if (crowd_.who != user::pop) {
                n.paused_until = until;
            }
            world_.time.after({}, [&n] { n.review(); });
        }
    }

    void note_end(const result<value>& reply) {
        ++ended_;
        if (!reply) failure_ = reply.error().message();
    }

    // The last calls are given up first.
    void start(std::size_t i) {
        const duration given_up = time_until_given_up + (2 * time_to_start * static_cast<std::int64_t>(size_ - i) /
                                                         static_cast<std::int64_t>(size_));
        const auto limit =
            std::chrono::ceil<std::chrono::milliseconds>(crowd_.end == finish::deadline ? given_up : 60s);
        const auto done = [this](const result<value>& r) { note_end(r); };
        const command<value> write = raw("INCRBY", keys_[i], 1).within(limit);
        if (crowd_.who == user::pipeline_apart) return start_pipeline(keys_[i]);
        if (crowd_.who == user::session) {
            sessions_.push_back(client_->new_session());
            return sessions_.back()->start(write, done);
        }
        const command<value> c = crowd_.who == user::pop           ? raw("BLPOP", keys_[i], 0).within(limit)
                                 : crowd_.who == user::write_apart ? command<value>{write}.apart()
                                                                   : command<value>{write}.apart().confirmed_by(1);
        crowd_.end == finish::cancel ? client_->start(c, given_up, done) : client_->start(c, done);
    }

    void start_pipeline(const std::string& key) {
        pipeline both;
        both.add(raw("INCRBY", key, 1));
        both.add(raw("GET", key));
        both.apart();
        client_->start(both, [this](const result<pipeline_result>& r) { note_end(r->get<value>(0)); });
    }

    void strike() {
        node& n = owner_of(keys_.back());
        switch (crowd_.fault) {
            case mishap::none:
                break;
            case mishap::reset:
                n.drop_clients();
                break;
            case mishap::silence:
                for (const auto& each : world_.net.usable_links()) each->go_dead();
                break;
            case mishap::restart:
                n.become(process::down);
                world_.computer.sleep_for(300ms);
                world_.nodes.restart(n, false);
                hold(true);
                break;
            case mishap::migration:
                if (!world_.nodes.migrate(0, 1, {}))
                    world_.judgement.fail("no migration begins (a fault of the simulator)");
                world_.computer.sleep_for(300ms);
                client_->perform(laws::tested_client::chore::refresh, {});
                break;
        }
    }

    void end_calls() {
        if (crowd_.end == finish::close) client_->close();
        if (crowd_.end == finish::release) {
            hold(false);
            for (std::size_t i = 0; i < size_ && crowd_.who == user::pop; ++i) {
                // After a restart, the cluster may still be down.
                while (!owner_of(keys_[i]).run_for_other_client({"RPUSH", keys_[i], "x"}))
                    world_.computer.sleep_for(100ms);
            }
        }
        world_.computer.sleep_for(time_to_end);
        sessions_.clear();
        const bool must_succeed = crowd_.end == finish::release && crowd_.fault == mishap::none;
        if (must_succeed && !failure_.empty()) world_.judgement.fail("a call has failed: " + failure_);
        if (ended_ != size_)
            world_.judgement.fail(std::to_string(ended_) + " of " + std::to_string(size_) + " calls have ended");
    }

    // These calls cost so little, and so evenly, that a search among the connections shows.
    void use_idle_connections() {
        for (const std::string& key : keys_)
            client_->start(raw("GET", key).apart(), [this](const result<value>& r) { note_end(r); });
        world_.computer.sleep_for(time_to_wait);
        if (ended_ != 2 * size_ || !failure_.empty())
            world_.judgement.fail("a call on an idle connection has not succeeded: " + failure_);
    }

    // A subscriber needs a connection of its own.
    void run_short() {
        node& n = owner_of(keys_.back());
        if (crowd_.lacks_descriptors) {
            world_.net.most_descriptors = world_.net.descriptors();
        } else {
            n.most_clients = n.open_clients();
        }
        const auto feed = client_->subscriber({}, [](const message& /*any*/) {});
        feed->subscriptions().ssubscribe(keys_.back());
        world_.computer.sleep_for(5ms);  // less than any pause after a failure
        if (!n.listeners.has_subscriber(to_shard_channel))
            world_.judgement.fail("no idle connection has yielded to a subscriber");
    }

    world& world_;
    crowd crowd_;
    std::size_t size_;
    std::vector<std::string> keys_;  // by call
    std::size_t ended_ = 0;
    std::string failure_;  // the last one
    std::unique_ptr<laws::tested_client> client_;
    std::vector<std::unique_ptr<laws::tested_session>> sessions_;
};

crowd draw_crowd(dice& random) {
    using enum user;
    static constexpr std::array users{pop, pop, write_apart, pipeline_apart, confirmed_write, session};
    static constexpr std::array<std::size_t, 4> shares{1, 1, 2, 25};
    crowd c{.who = random.one_of(users),
            .calls_per_connection = random.one_of(shares),
            .has_one_key = random.percent(30),
            .fault = static_cast<mishap>(random.below(names_of_mishaps.size())),
            .end = random.percent(40) ? finish::release : static_cast<finish>(random.below(names_of_finishes.size())),
            .lacks_descriptors = random.percent(50)};
    if (c.calls_per_connection > 2 && random.percent(30)) c.fault = mishap::migration;  // It concerns the queue.
    if (c.who == session) c.calls_per_connection = 1;                                   // Each keeps its connection.
    if (c.end == finish::cancel && (c.who == session || c.who == pipeline_apart)) c.end = finish::deadline;
    return c;
}

std::string text_of(const crowd& c, bool is_single) {
    return std::string{names_of_users.at(std::to_underlying(c.who))} + (c.has_one_key ? " for two keys" : "") +
           (is_single ? " at a single server, " : " in a cluster, ") + std::to_string(c.calls_per_connection) +
           " for each connection; " + std::string{names_of_mishaps.at(std::to_underlying(c.fault))} + ", then " +
           std::string{names_of_finishes.at(std::to_underlying(c.end))};
}

}  // namespace
}  // namespace many_connections

stepped_plan plan_connections(std::uint64_t seed) {
    using namespace many_connections;
    dice random{seed ^ 0xC0'77EC'7ULL};
    const crowd c = draw_crowd(random);
    const bool is_single = c.fault != mishap::migration && random.percent(50);
    const std::size_t size = 200 * random.between<std::size_t>(2, 4) * (c.calls_per_connection > 2 ? 3 : 1);
    plan servers = quick_servers(seed, is_single);
    servers.replica_reads.emplace();  // for replicas that synchronize
    return {.servers = std::move(servers),
            .size = size,
            .keys = size,
            .things = text_of(c, is_single),
            .use_client = [c](world& w, std::size_t calls, step_log& log) {
                crowd_run{w, c, calls}.go(log);
            }};
}

}  // namespace valkeyxx::simulation::backlog
