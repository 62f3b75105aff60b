#include "run.hpp"

#include <algorithm>

#include "checks.hpp"
#include "driven_client.hpp"
#include "faults/faults.hpp"
#include "workload.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

constexpr auto longest_settling = 60s;
constexpr auto between_rounds = 30ms;
constexpr auto after_close = 30s;               // nothing that a closed client has asked of the network takes longer
constexpr std::uint64_t most_at_once = 50'000;  // events in a millisecond; and, for those who greet all at once,
constexpr std::uint64_t most_for_a_node = 200;  // of each node

class one_run {
  public:
    one_run(plan p, trace::mode m) : world_{std::move(p), m} {
        if (world_.settings.wire.window >= 65536 && !faults_.will_hold_up_bytes()) client_.show_map_to(world_.told);
        client_.show_map_to(world_.reads);
    }

    outcome go() {
        world_.nodes.start();
        faults_.schedule();
        load_.start();
        traffic();
        if (good() && !world_.settings.close_early) {
            settle();
            recover();
            if (good() && !world_.settings.single) compare_maps();
        }
        close();
        note_effects(world_);
        if (good()) check_history(world_, stats_);
        if (good()) check_order(world_, world_.settings.wire.window >= 65536 && !faults_.held_up_bytes());
        if (good()) check_transactions(world_);
        if (good()) reads_ = check_freshness(world_);
        if (good()) check_takeovers(world_);
        if (good() && !world_.settings.close_early) check_data(world_);
        if (good() && !world_.settings.close_early) check_effects(world_);
        return report();
    }

  private:
    [[nodiscard]] bool good() const noexcept { return world_.judgement.good(); }

    // Lets time pass until the condition holds, at most for so long. False if it does not.
    template <class Condition>
    bool pass(duration most, Condition fulfilled) {
        const auto end = scheduler::now() + most;
        const std::uint64_t most_events = most_at_once + most_for_a_node * world_.nodes.size();
        while (good()) {
            if (fulfilled()) return true;
            if (!world_.time.step(end)) return fulfilled();
            client_.check_limits();
            if (world_.time.events_at_once() > most_events) world_.judgement.fail("time stands still");
        }
        return false;
    }

    void traffic() {
        const auto& p = world_.settings;
        const auto until_calm = p.calm - scheduler::now();
        if (p.close_early) {
            pass(until_calm / 2, [] { return false; });
            return;
        }
        pass(until_calm, [] { return false; });
        faults_.heal();
        // What is under way ends in time; who has more commands may start them.
        const auto most = p.client.command_timeout * static_cast<int>(p.commands) + 2 * p.think * 300;
        if (!pass(most, [this] { return load_.finished(); }) && good()) {
            world_.judgement.fail("commands are never completed");
        }
    }

    void settle() {
        if (!pass(longest_settling, [this] { return world_.nodes.settled(); }) && good()) {
            world_.judgement.fail("the simulated cluster does not settle (a fault of the simulator): " +
                                  world_.nodes.unsettled());
        }
        settled_at_ = scheduler::now();
        world_.log([] { return std::string{"the cluster is well"}; });
    }

    // Dead connections show when they are used, and that takes a command's time and a connection's; one after the other
    // where few commands may be under way.
    [[nodiscard]] duration longest_recovery() const {
        const config& c = world_.settings.client;
        const auto groups = 1 + world_.keys.chunks().size() / world_.settings.room();
        return (c.command_timeout + 2 * c.connect_timeout + 2 * c.refresh_interval + 2s) * static_cast<int>(groups);
    }

    void recover() {
        const std::size_t chunks = world_.keys.chunks().size();
        const auto touched = [&](workload::touch how) {
            const std::size_t before = client_.failures();
            for (std::size_t done = 0; good() && done < chunks; done += world_.settings.room()) {
                load_.touch_chunks(std::min(chunks - done, world_.settings.room()), how);
                if (!pass(2 * world_.settings.client.command_timeout, [this] { return load_.under_way() == 0; }) &&
                    good()) {
                    world_.judgement.fail("commands are never completed");
                }
            }
            return client_.failures() == before;
        };
        // What only reads may be answered by replicas, and says nothing of the way to the primary.
        const auto well = [&] {
            return (!world_.settings.replicas_may_answer() || touched(workload::touch::try_to_write)) &&
                   touched(workload::touch::try_all) && !has_slot_nowhere();
        };
        while (good() && !well()) {
            if (scheduler::now() - settled_at_ > longest_recovery()) {
                world_.judgement.fail("commands fail long after all is well again");
            }
            pass(between_rounds, [] { return false; });
        }
        recovery_ = scheduler::now() - settled_at_;
        if (good()) touched(workload::touch::promise);
    }

    // A MOVED has named that address for one slot, which the keys of a round may have missed.
    [[nodiscard]] bool has_slot_nowhere() const {
        const auto map = client_.current_map();
        return std::any_of(map->shards().begin(), map->shards().end(),
                           [](const shard_info& s) { return s.primary.address.host == nowhere.host(); });
    }

    // After refreshes that failed, the client lets more and more time pass before the next one.
    void compare_maps() {
        const auto deadline = scheduler::now() + 50 * world_.settings.client.refresh_interval + 2s;
        std::string wrong;
        do {
            pass(4 * world_.settings.client.refresh_interval, [] { return false; });
            wrong = wrong_in_map(world_, *client_.current_map());
        } while (good() && !wrong.empty() && scheduler::now() < deadline);
        if (!wrong.empty()) world_.judgement.fail(std::move(wrong));
    }

    void close() {
        stats_ = client_.statistics();
        world_.net.observed().add(stats_);
        for (const node_stats& node : client_.node_statistics()) world_.net.observed().add(node);
        check_refreshes(world_, stats_);
        load_.stop();
        if (good()) client_.check_bytes();
        client_.close();
        client_.check_limits();
        check_nothing_left(world_, client_.node_statistics());
        if (good() && load_.under_way() != 0) world_.judgement.fail("commands survive the client's end");
        world_.told.watch(nullptr, nullptr);
        world_.reads.watch(nullptr);
        client_.let_go();
        if (!pass(after_close, [&] { return client_.is_gone(); }) && good()) {
            world_.judgement.fail("something holds the closed client");
        }
        if (good()) pass(1s, [] { return false; });  // what is on its way to the servers still arrives there
    }

    outcome report() {
        outcome o;
        if (!good()) o.violation = world_.judgement.what();
        o.trace = world_.log.lines();
        o.commands = world_.commands.all().size();
        for (const record& r : world_.commands.all()) o.failed += r.failure.has_value();
        o.events = world_.time.events();
        o.fingerprint = world_.net.observed().value();
        o.client = stats_;
        o.reads = reads_;
        o.faults = faults_.happened();
        o.virtual_time = scheduler::elapsed();
        o.recovery = recovery_;
        return o;
    }

    world world_;
    faults faults_{world_};
    driven_client client_{world_};
    workload load_{world_, client_};
    stats stats_;
    read_counts reads_;
    time_point settled_at_{};
    duration recovery_{};
};

}  // namespace

outcome run(plan p, trace::mode m) {
    one_run r{std::move(p), m};
    return r.go();
}

}  // namespace valkeyxx::simulation
