#include "laws/run.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <tuple>
#include <utility>

#include "faults/faults.hpp"
#include "laws/caller.hpp"
#include "laws/checks.hpp"
#include "watcher.hpp"

#include <valkeyxx/credentials.hpp>
#include <valkeyxx/sentinel_link.hpp>
#include <valkeyxx/shared_cache.hpp>
#include "hashing_observer.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

constexpr duration time_to_recover = 10s;  // with the default timeouts
constexpr duration longest_wait = 5min;    // for the servers to agree, and for the last calls
constexpr duration longest_run = 1h;
constexpr std::uint64_t most_events_at_once = 200'000;  // in a millisecond

class whole_run {
  public:
    whole_run(scenario s, trace::mode m) : stage_{std::move(s), m} {}

    outcome go() {
        for (world* const deployment : {&world_, stage_.neighbour.get()}) {
            if (deployment == nullptr) continue;
            deployment->nodes.start();
            deployment->sentinels.start();
        }
        faults_.schedule();
        others_.start();
        start_thread([this] { main_thread(); });
        while (world_.computer.unfinished_threads() != 0 && world_.judgement.good()) {
            if (!world_.time.step(scheduler::start + longest_run)) world_.judgement.fail("a thread never ends");
            if (world_.time.events_at_once() > most_events_at_once) world_.judgement.fail("time stands still");
            stage_.history.look();
        }
        if (world_.judgement.good()) check_laws();
        return report();
    }

  private:
    std::shared_ptr<simulated_thread> start_thread(task<> body) {
        return world_.computer.start_thread([this, body = std::move(body)]() mutable {
            try {
                body();
            } catch (const std::exception& failure) {
                world_.judgement.fail(std::string{"an exception has left the client: "} + failure.what());
            }
        });
    }

    // It answers from another thread, and wants open connections to log in again every few seconds.
    std::shared_ptr<credential_source> slow_source(const std::string& password) {
        return std::make_shared<credential_source>(
            [this, password](const endpoint& /*node*/, credential_source::answer give) {
                start_thread([this, password, give = std::move(give)] {
                    // The latency of the source.
                    world_.computer.sleep_for(world_.random.between(duration{}, duration{2ms}));
                    give(credentials{.password = password, .renew_after = 3s});
                });
            });
    }

    std::unique_ptr<tested_client> make_client() {
        const scenario& plan = stage_.plan;
        config c = stage_.settings();
        if (plan.observed != observation::none) {
            c.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{
                std::make_shared<watcher>(world_.log),
                std::make_shared<hashing_observer>(world_.net.observed(), plan.observed >= observation::commands,
                                                   plan.observed == observation::starts)});
        }
        if (plan.has_credential_source) c.credentials = slow_source(std::exchange(c.password, {}));
        if (plan.shares_cache) c.cache.shared = std::make_shared<shared_cache>(c.cache);
        if (plan.shares_sentinels) c.shared_sentinels = std::make_shared<sentinel_link>(c);
        return plan.synchronous ? make_synchronous_client(std::move(c)) : make_asynchronous_client(std::move(c));
    }

    void main_thread() {
        const scenario& plan = stage_.plan;
        const auto old_client = make_client();
        if (!plan.subscriptions.empty()) subscriber_.emplace(stage_, *old_client);
        auto monitor = plan.monitors ? std::make_unique<command_counter>(*old_client) : nullptr;
        bool stop = false;
        std::vector<std::shared_ptr<simulated_thread>> callers;
        callers.reserve(plan.callers);
        for (std::size_t i = 0; i < plan.callers; ++i) {
            callers.push_back(start_thread([&, i] { caller{stage_, *old_client, i}.run_until(stop); }));
        }
        wait_for_recovery();
        stop = true;
        std::vector<attempt> by_old;
        if (join_until(callers, scheduler::now() + longest_wait)) {
            world_.log([] { return std::string{"the old client is examined"}; });
            by_old = examine(stage_, *old_client, party::old_client,
                             {subscriber_ ? &*subscriber_ : nullptr, monitor.get()}, others_);
        } else {
            by_old = open_calls(stage_);
            if (by_old.empty()) world_.judgement.fail("a caller does not return from a function of the client");
        }
        if (subscriber_) subscriber_->leave();
        monitor.reset();
        stage_.closed = scheduler::now();
        old_client->close();
        join_until(callers, time_point::max());
        check_recovery(stage_, by_old, examine_new_client());
    }

    static bool join_until(const std::vector<std::shared_ptr<simulated_thread>>& threads, time_point deadline) {
        return std::all_of(threads.begin(), threads.end(),
                           [deadline](const auto& t) { return t->join_until(deadline); });
    }

    void wait_for_recovery() {
        world_.computer.sleep_for(stage_.plan.servers.calm - scheduler::now());  // the length of the faults
        faults_.heal();
        wait_until_servers_agree();
        const config& c = stage_.settings();
        const config usual;
        // The law gives the client this time, whatever it does in it.
        world_.computer.sleep_for(time_to_recover + std::max(0ms, c.command_timeout - usual.command_timeout) +
                                  2 * (c.connect_timeout - usual.connect_timeout));
    }

    void wait_until_servers_agree() {
        const time_point deadline = scheduler::now() + longest_wait;
        while (!world_.nodes.settled() || world_.nodes.changing() || !world_.sentinels.agreed() ||
               world_.sentinels.has_leader()) {
            if (scheduler::now() > deadline) {
                return world_.judgement.fail("the servers do not agree (a fault of the simulator): " +
                                             world_.nodes.unsettled());
            }
            world_.computer.sleep_for(world_.settings.gossip);
        }
        world_.log([] { return std::string{"the servers are well"}; });
    }

    std::vector<attempt> examine_new_client() {
        world_.log([] { return std::string{"a new client is examined"}; });
        const auto client = make_client();
        std::optional<audience> subscriber;
        if (subscriber_) subscriber.emplace(stage_, *client);
        const auto monitor = stage_.plan.monitors ? std::make_unique<command_counter>(*client) : nullptr;
        return examine(stage_, *client, party::new_client, {subscriber ? &*subscriber : nullptr, monitor.get()},
                       others_);
    }

    void check_laws() {
        check_deployment(stage_);
        check_order(stage_);
        check_effort(stage_);
        check_calm(stage_);
        if (subscriber_) check_messages(stage_, *subscriber_);
        check_options(stage_);
        check_confirmation(stage_);
    }

    outcome report() {
        outcome o;
        if (!world_.judgement.good()) o.violation = world_.judgement.what();
        if (!o.violation && !stage_.found.violations.empty()) {
            const violation& first = stage_.found.violations.front();
            o.violation = std::string{law_names[static_cast<std::size_t>(law_of(first.what))]} + ": " + first.text;
        }
        o.trace = world_.log.lines();
        o.calls = stage_.found.calls;
        o.checked = stage_.found.checked;
        o.excused = stage_.found.excused;
        o.faults = faults_.happened();
        o.fingerprint = world_.net.observed().value();
        return o;
    }

    stage stage_;
    world& world_ = stage_.servers;
    faults faults_{world_};
    other_clients others_{stage_};
    std::optional<audience> subscriber_;
};

}  // namespace

outcome run(scenario s, trace::mode m) {
    auto one = std::make_unique<whole_run>(std::move(s), m);
    outcome result = one->go();
    // Threads that have not ended still hold its parts, and the client's locks.
    if (machine::current().unfinished_threads() != 0) std::ignore = one.release();
    return result;
}

}  // namespace valkeyxx::simulation::laws
