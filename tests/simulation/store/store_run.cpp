#include "store/store_run.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include "faults/faults.hpp"
#include "histories/checker.hpp"
#include "laws/tested_client.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::store {
namespace {

using namespace std::chrono_literals;

// Writes in sessions and unlisted ones have no record, so a fault may fail those that are in progress.
constexpr std::size_t most_failed_percent = 5;
constexpr std::size_t failures_of_short_run = 12;

class store_run {
  public:
    store_run(store_plan s, trace::mode m) : plan_{std::move(s)}, world_{plan_.servers, m} {
        for (std::size_t k = 0; k < plan_.keys; ++k) plan_.work.keys.push_back(world_.keys.keys()[k].name);
    }

    outcome go() {
        constexpr std::uint64_t most_events_at_once = 200'000;  // in a millisecond
        world_.nodes.start();
        world_.sentinels.start();
        faults_.schedule();
        world_.computer.start_thread([this] { main_thread(); });
        while (world_.computer.unfinished_threads() != 0 && world_.judgement.good()) {
            if (!world_.time.step(scheduler::start + 1h)) world_.judgement.fail("a thread never ends");
            if (world_.time.events_at_once() > most_events_at_once) world_.judgement.fail("time stands still");
        }
        if (world_.judgement.good()) judge();
        return {.violation = world_.judgement.good() ? std::nullopt : std::optional{world_.judgement.what()},
                .trace = world_.log.lines(),
                .operations = calls_.ended(),
                .failed = calls_.failed(),
                .fingerprint = world_.net.observed().value()};
    }

  private:
    // The calls of one thread that have no result.
    struct open_calls {
        std::size_t count = 0;
        wakeup news;
    };

    void main_thread() {
        std::vector<std::unique_ptr<laws::tested_client>> clients;
        std::vector<std::shared_ptr<simulated_thread>> threads;
        for (const client_plan& p : plan_.clients) {
            const config& c = plan_.servers.client;
            clients.push_back(p.synchronous ? laws::make_synchronous_client(c) : laws::make_asynchronous_client(c));
            for (std::size_t i = 0; i < (p.synchronous ? p.calls_at_once : 1); ++i) {
                threads.push_back(world_.computer.start_thread(
                    [this, &p, to = clients.back().get(), number = static_cast<int>(clients.size())] {
                        write_until_stopped(*to, p, number);
                    }));
            }
        }
        world_.computer.sleep_for(plan_.servers.calm - scheduler::now());  // the length of the faults
        faults_.heal();
        wait_until_settled();
        // Without this step of an operator, such a shard could never confirm a write again.
        if (!plan_.servers.single && world_.nodes.rejoin_empty_primaries()) wait_until_settled();
        stops_ = true;
        for (const auto& t : threads) t->join_until(time_point::max());
        read_final_data();
    }

    void wait_until_settled() {
        while (!world_.nodes.settled() || world_.nodes.changing() || !world_.sentinels.agreed() ||
               world_.sentinels.has_leader())
            world_.computer.sleep_for(world_.settings.gossip);
    }

    void write_until_stopped(laws::tested_client& client, const client_plan& p, int number) {
        histories::caller source{plan_.work, calls_, number, !p.synchronous, world_.random.number()};
        open_calls open;
        while (!stops_) {
            start(client, std::make_shared<const histories::call>(source.next()), open, !p.synchronous);
            open.news.wait([&] { return open.count < p.calls_at_once; });
            if (p.synchronous || world_.random.percent(40))
                world_.computer.sleep_for(world_.random.between(duration{}, plan_.think));
        }
        open.news.wait([&] { return open.count == 0; });
    }

    void start(laws::tested_client& client, const std::shared_ptr<const histories::call>& c, open_calls& open,
               bool is_asynchronous) {
        const std::shared_ptr<laws::tested_session> session = c->in_session ? client.new_session() : nullptr;
        laws::tested_session& by = session ? *session : client;
        const auto finish = [&open, is_asynchronous] {
            --open.count;
            if (is_asynchronous) open.news.notify();
        };
        ++open.count;
        world_.log([&] { return "operation " + std::to_string(c->operations.front()) + " starts"; });
        if (const auto* const batch = std::get_if<pipeline>(&c->what)) {
            client.start(*batch, [this, c, finish](const result<pipeline_result>& replies) {
                histories::note_end(calls_, *c, replies.value());
                finish();
            });
        } else if (const auto* const together = std::get_if<transaction>(&c->what)) {
            by.start(*together, [this, c, finish, session](const result<pipeline_result>& replies) {
                histories::note_end(calls_, *c, replies);
                finish();
            });
        } else {
            by.start(std::get<command<value>>(c->what),
                     [this, c, finish, session, &client](const result<value>& reply) {
                         histories::note_end(calls_, *c, reply);
                         if (reply || !c->question) return finish();
                         ++hurried_;
                         client.start(*c->question, [this, c, finish](const result<value>& answer) {
                             histories::note_outcome(calls_, *c, answer);
                             finish();
                         });
                     });
        }
    }

    void read_final_data() {
        const auto client = laws::make_synchronous_client(plan_.servers.client);
        histories::caller reader{plan_.work, calls_, 0, false, 0};
        for (std::size_t key = 0; key < plan_.keys; ++key) {
            const histories::call read = reader.read_all(key);
            client->start(std::get<command<value>>(read.what), [&](const result<value>& reply) {
                histories::note_end(calls_, read, reply);
                if (!reply) world_.judgement.fail("the final data cannot be read: " + reply.error().message());
            });
        }
    }

    void judge() {
        const histories::history all = calls_.so_far();
        if (const auto why = histories::find_violation(all)) return world_.judgement.fail(*why);
        const std::size_t failed = calls_.failed() - hurried_;
        if (plan_.without != left_out::nothing ||
            failed <= std::max(failures_of_short_run, all.size() * most_failed_percent / 100))
            return;
        std::string text = std::to_string(failed) + " of " + std::to_string(all.size()) + " operations have failed:";
        for (const histories::operation& op : all) {
            if (op.how != histories::ending::succeeded) text.append("\n    ").append(op.note);
        }
        world_.judgement.fail(std::move(text));
    }

    store_plan plan_;
    world world_;
    faults faults_{world_};
    histories::recorder calls_;
    std::size_t hurried_ = 0;  // named writes that have failed; most had little time
    bool stops_ = false;
};

}  // namespace

outcome run(store_plan s, trace::mode m) {
    auto one = std::make_unique<store_run>(std::move(s), m);
    outcome result = one->go();
    // Threads that have not ended still hold its parts, and the clients' locks.
    if (machine::current().unfinished_threads() != 0) std::ignore = one.release();
    return result;
}

}  // namespace valkeyxx::simulation::store
