// A pop that is cancelled, closed or disconnected returns the element that it has taken, and waits only briefly for it.
#include "scenarios/support/scenario.hpp"

#include <memory>

#include <boost/intrusive_ptr.hpp>

#include <valkeyxx/cancel.hpp>

namespace valkeyxx::scenarios::ended_pop_test {
namespace {

using job_result = result<std::optional<popped_element>>;
using pending_job = pending<job_result>;

// Like the handlers of <valkeyxx/asio.hpp>.
struct cancellable_callback {
    std::function<void(job_result)> done;
    boost::intrusive_ptr<detail::cancel_ticket> cancels;

    [[nodiscard]] detail::cancel_ticket* ticket() const noexcept { return cancels.get(); }
    void operator()(job_result outcome) const { done(std::move(outcome)); }
};

struct ended_pop {
    pending_job start_cancellable(client& c, const command<std::optional<popped_element>>& pop) {
        return in_thread([this, &c, pop] {
            const cancel_scope scope{stop};
            return c.try_execute(pop);
        });
    }
    pending_job start_cancellable(async_client& c, const command<std::optional<popped_element>>& pop) {
        pending_job job;
        c.try_execute(pop, cancellable_callback{job.callback(), tickets.emplace_back(new detail::cancel_ticket)});
        return job;
    }
    pending_job start_pop(either_client& c, const std::string& key = "jobs") {
        return c.visit([&](auto& any) { return start_cancellable(any, blpop(key, 0s)); });
    }
    void cancel() const {
        stop.cancel();
        for (const auto& ticket : tickets) ticket->cancel(false);
    }
    void await_blocked(int pops) {
        pass_until("all to block", [&] { return node.connections.blocked() == pops; });
    }
    // Pushes a job at each moment from before the end until after it, each time with a new client.
    template <class End>
    void expect_no_loss(client_kind kind, End end, const std::string& without_element) {
        node.set_round_trip(20ms);
        int returned = 0;
        int left = 0;
        for (auto offset = -15ms; offset <= 45ms; offset += 3ms) {
            stop = cancel_source{};
            const std::string key = "jobs" + std::to_string(offset.count());
            either_client c{kind, servers.settings()};
            const auto job = start_pop(c, key);
            await_blocked(1);
            pass(100ms);
            const auto pushed = in_thread([&] {
                pass(15ms + offset);
                node.run({"RPUSH", key, "job"});
                return true;
            });
            pass(15ms);
            end(c);
            pushed.get();
            ++(job.get() ? returned : left);
            EXPECT_EQ(node.value_of(key), job.get() ? "" : "job;") << offset;
            EXPECT_EQ(ending_of(job.get()), job.get() ? "ok" : without_element);
        }
        EXPECT_GE(returned, 8);
        EXPECT_GE(left, 3);
    }

    deployment servers{one_server};
    server& node = servers.primary();
    const config usual{};
    cancel_source stop;
    std::vector<boost::intrusive_ptr<detail::cancel_ticket>> tickets;
};

SCENARIO_FOR(ended_pop, loses_no_element_by_cancellation, client_kind kind, synchronous, asynchronous) {
    expect_no_loss(
        kind, [this](either_client& /*c*/) { cancel(); }, "cancelled, may have run");
}

SCENARIO_FOR(ended_pop, loses_no_element_by_close, client_kind kind, synchronous, asynchronous) {
    const auto close = [](either_client& c) { c.visit([](auto& any) { any.close(); }); };
    expect_no_loss(kind, close, "client_closed, may have run");
}

SCENARIO_FOR(ended_pop, loses_no_element_by_disconnect, client_kind kind, synchronous, asynchronous) {
    const auto disconnect = [](either_client& c) { c.visit([](auto& any) { any.disconnect(); }); };
    expect_no_loss(kind, disconnect, "connection_lost, may have run");
}

SCENARIO(ended_pop, gets_its_element_before_the_destructor_returns) {
    node.set_round_trip(20ms);
    auto c = std::make_unique<async_client>(servers.settings());
    const auto job = start(*c, blpop("jobs", 0s));
    await_blocked(1);
    node.run({"RPUSH", "jobs", "job"});
    c.reset();
    ASSERT_TRUE(job.has_ended());
    EXPECT_EQ(job.get().value().value().element, "job");
}

SCENARIO_FOR(ended_pop, takes_one_round_trip_and_disturbs_nothing, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, servers.settings()};
    const auto job = start_pop(c);
    await_blocked(1);
    pass(1s);
    const auto before = now();
    cancel();
    EXPECT_EQ(ending_of(job.get()), "cancelled, may have run");
    EXPECT_LE(now() - before, round_trip + (kind == synchronous ? 20ms : 0ms));
    EXPECT_EQ(node.connections.blocked(), 0);
    EXPECT_EQ(statistics_of(c).disconnects, 0U);
    node.run({"RPUSH", "jobs", "job"});
    EXPECT_EQ(call(c, blpop("jobs", 0s)).value().value().element, "job");
}

SCENARIO_FOR(ended_pop, waits_for_a_hung_server_only_briefly, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, servers.settings()};
    const auto job = start_pop(c);
    await_blocked(1);
    node.stop();
    const auto before = now();
    cancel();
    pass(200ms);
    cancel();  // starts no second wait
    EXPECT_EQ(ending_of(job.get()), "cancelled, may have run");
    EXPECT_GE(now() - before, usual.suspect_after);
    EXPECT_LE(now() - before, usual.suspect_after + (kind == synchronous ? 30ms : 0ms));
}

SCENARIO(ended_pop, is_not_sent_again_whatever_the_policy_allows) {
    async_client c{servers.settings("repeat=at_least_once")};
    const auto job = start_cancellable(c, blpop("jobs", 0s));
    await_blocked(1);
    const int accepted = node.connections.accepted();
    cancel();
    node.connections.close();
    EXPECT_EQ(ending_of(job.get()), "cancelled, may have run");
    pass(5s);
    EXPECT_EQ(node.connections.accepted(), accepted);
}

SCENARIO(ended_pop, has_not_run_if_its_slice_ends_without_an_element) {
    node.set_round_trip(20ms);
    async_client c{servers.settings()};
    const auto job = start_cancellable(c, blpop("jobs", 0s));
    await_blocked(1);
    await_blocked(0);  // the null reply is on its way
    cancel();
    EXPECT_EQ(ending_of(job.get()), "cancelled, not run");
    pass(1s);
    EXPECT_EQ(node.connections.blocked(), 0);
}

SCENARIO(ended_pop, has_not_run_if_it_has_not_left_the_client) {
    async_client c{servers.settings()};
    call(c, blpop("jobs", 1ms)).value();
    node.run({"RPUSH", "jobs", "job"});
    const auto job = start_cancellable(c, blpop("jobs", 0s));
    cancel();
    EXPECT_EQ(ending_of(job.get()), "cancelled, not run");
    pass(1s);
    EXPECT_EQ(node.value_of("jobs"), "job;");
}

SCENARIO(ended_pop, keeps_its_deadline) {
    async_client c{servers.settings()};
    const auto job = start_cancellable(c, blpop("jobs", 0s).within(500ms));
    await_blocked(1);
    node.stop();
    pass(400ms);
    cancel();
    EXPECT_EQ(ending_of(job.get()), "timed_out, may have run");
    EXPECT_EQ(job.took(), 500ms);
}

SCENARIO(ended_pop, of_a_pipeline_returns_its_element_beside_cancelled_ones) {
    node.set_round_trip(100ms);
    client c{servers.settings()};
    pipeline both;
    const auto first = both.add(blpop("jobs", 0s));
    const auto second = both.add(blpop("other", 0s));
    const auto results = in_thread([&] {
        const cancel_scope scope{stop};
        return c.execute(both);
    });
    await_blocked(2);
    node.run({"RPUSH", "jobs", "job"});
    cancel();
    EXPECT_EQ(results.get()[first].value().value().element, "job");
    EXPECT_EQ(ending_of(results.get()[second]), "cancelled, may have run");
}

SCENARIO(ended_pop, with_a_target_or_in_a_session_returns_its_element) {
    node.set_round_trip(100ms);
    client c{servers.settings()};
    session own = c.new_session();
    const auto in_session = in_thread([&] {
        const cancel_scope scope{stop};
        return own.try_execute(blpop("jobs", 0s));
    });
    const auto with_target = in_thread([&] {
        const cancel_scope scope{stop};
        return c.try_execute(blpop("jobs", 0s), on(node.address()));
    });
    await_blocked(2);
    node.run({"RPUSH", "jobs", "job"});
    node.run({"RPUSH", "jobs", "job"});
    cancel();
    EXPECT_EQ(in_session.get().value().value().element, "job");
    EXPECT_EQ(with_target.get().value().value().element, "job");
    EXPECT_EQ(ending_of(own.try_execute(get("k"))), "connection_lost, not run");
}

SCENARIO(ended_pop, shares_one_wait_of_close_with_all_others) {
    async_client c{servers.settings("max_exclusive_connections=500")};
    std::vector<pending_job> jobs;
    jobs.reserve(10'000);
    for (int i = 0; i < 10'000; ++i) jobs.push_back(start(c, blpop("jobs", 0s)));
    await_blocked(500);
    node.stop();
    const auto other = start(c, get("k"));
    const auto before = now();
    c.close();
    EXPECT_LE(now() - before, usual.suspect_after + 1ms);
    EXPECT_EQ(other.took(), 0ms);
    ASSERT_TRUE(std::ranges::all_of(jobs, &pending_job::has_ended));
    const auto ended = [&jobs](const char* how) {
        return std::ranges::count_if(jobs,
                                     [how](const pending_job& job) { return ending_of(job.get().error()) == how; });
    };
    EXPECT_EQ(ended("client_closed, may have run"), 500);
    EXPECT_EQ(ended("client_closed, not run"), 9500);
}

SCENARIO_FOR(ended_pop, completes_on_the_loop_if_a_callback_closes_the_client, bool hangs, false, true) {
    async_client c{servers.settings()};
    async_client other{servers.settings()};
    node.set_round_trip(20ms);
    const auto job = start(c, blpop("jobs", 0s));
    await_blocked(1);
    const pending<virtual_time> closing;
    other.try_execute(ping(), [&](const result<std::string>& /*pong*/) {
        hangs ? node.stop() : node.run({"RPUSH", "jobs", "job"});
        const auto before = now();
        c.close();
        closing.callback()(now() - before);
    });
    EXPECT_EQ(closing.get(), 0ms);
    EXPECT_EQ(ending_of(job.get()), hangs ? "client_closed, may have run" : "ok");
}

SCENARIO(ended_pop, ends_at_once_if_a_callback_destroys_the_client) {
    auto c = std::make_unique<async_client>(servers.settings());
    const auto job = start(*c, blpop("jobs", 0s));
    await_blocked(1);
    const pending<virtual_time> destroying;
    c->try_execute(ping(), [&](const result<std::string>& /*pong*/) {
        node.stop();
        const auto before = now();
        c.reset();
        EXPECT_TRUE(job.has_ended());
        destroying.callback()(now() - before);
    });
    EXPECT_EQ(destroying.get(), 0ms);
    EXPECT_EQ(ending_of(job.get()), "client_closed, may have run");
}

struct ended_pop_anywhere {};

SCENARIO_FOR(ended_pop_anywhere, returns_its_element_after_close, layout kind, three_shards, three_sentinels) {
    deployment servers{kind};
    server& node = servers.primary();
    node.set_round_trip(20ms);
    async_client c{servers.settings()};
    const auto job = start(c, blpop("b", 0s));
    pass_until("the pop to block", [&] { return node.connections.blocked() == 1; });
    node.run({"RPUSH", "b", "job"});
    c.close();
    EXPECT_EQ(job.get().value().value().element, "job");
    EXPECT_EQ(node.connections.open(), 0);
}

}  // namespace
}  // namespace valkeyxx::scenarios::ended_pop_test
