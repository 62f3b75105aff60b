// Which requests may pass the gate, which wait or fail, and in which order they continue: without connections.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "client/engine/order/slot_order.hpp"

namespace valkeyxx::clients::slot_order_test {
namespace {

using namespace std::chrono_literals;
using origin = slot_order::origin;
using place = request::place;
using origins = std::vector<origin>;
using events = std::vector<std::string>;

constexpr std::uint16_t slot = 100;
constexpr std::uint16_t other_slot = 200;
constexpr io::time_point later = io::time_point::max() - 1h;

class idle_request final : public request {
  public:
    idle_request() : request{true} {}
    void on_reply(reply_view /*reply*/) noexcept override {}
    void on_error(error /*why*/) noexcept override {}
};

struct fake_source final : reply_source {
    progress now;

    [[nodiscard]] progress progress_now() const noexcept override { return now; }
    void send() {
        ++now.next;
        ++now.in_flight;
    }
    void reply() {
        ++now.oldest;
        --now.in_flight;
    }
};

struct fake_owner final : slot_order::owner {
    std::shared_ptr<fake_source> line = std::make_shared<fake_source>();
    late_write first_attempt = late_write::prevented;
    routing::node_id asked_about = routing::no_node;
    bool full = false;
    bool sibling_elsewhere = false;
    std::string failure;
    events seen;

    /// What has happened since the last call.
    events take() { return std::exchange(seen, {}); }
    void note(const std::string& what, const request& r) { seen.push_back(what + " " + std::to_string(r.number())); }

    void route(request& r) override { note("route", r); }
    slot_order::source route_and_follow(request& r) override {
        note("follow", r);
        line->send();
        return line;
    }
    void submit_again(request& r) noexcept override { note("submit", r); }
    bool is_kept_by_limits(request& /*r*/, origin /*from*/) override { return full; }
    bool has_sibling_elsewhere(const request& /*r*/, routing::node_id /*next*/) override { return sibling_elsewhere; }
    late_write first_attempt_of(const request& /*r*/, routing::node_id next) override {
        asked_about = next;
        return first_attempt;
    }
    [[nodiscard]] slot_order::source connection_of(const request& /*r*/) const noexcept override { return line; }
    void count_again(request& r) noexcept override { note("count", r); }
    void answer(request& r, reply_view reply) noexcept override { note("answer " + std::string{reply.text()}, r); }
    void fail(request& r, const error& why, executed ran) noexcept override {
        failure = why.text();
        note(ran == executed::no ? "fail" : "in doubt", r);
    }
    void no_memory(request& r) noexcept override { note("no memory", r); }
};

class slot_order_gate : public testing::Test {
  public:
    explicit slot_order_gate(slot_order::settings how = {.recheck = 1ms}) : order{engine, routes, timers, how} {
        routes.adopt(shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {}, .slots = {{0, 7999}}},
                                {.primary = {"2", {"b", 2}}, .replicas = {}, .slots = {{8000, 16383}}}}},
                     routes.tick());
        engine.line->now.node = a = routes.primary(0);
        b = routes.primary(8000);
    }

    request& make(std::string_view name, caller* whose, std::uint16_t in) {
        request& r = requests.emplace_back();
        r.set_command(name, {.info = find_command(name, {}), .slot = in, .route = key_route::slot, .repeatable = true});
        r.route.attempt.reset({.route = key_route::slot, .slot = in});
        r.set_number(requests.size());
        r.order.caller = whose;
        return r;
    }
    request& write(caller* whose = nullptr, std::uint16_t in = slot) { return make("set", whose, in); }
    request& read(caller* whose) { return make("get", whose, slot); }
    request& late() {
        request& r = write();
        r.order.late_write = 1;
        r.route.last_error = lost;
        return r;
    }
    request& confirmed(caller* whose) {
        request& r = write(whose);
        // A real one needs an engine. The gate only asks whether there is one.
        r.route.confirmation = reinterpret_cast<replica_wait*>(&no_wait);
        return r;
    }
    void retry(request& r, bool own_reason = false) {
        r.route.last_error = lost;
        order.wait_until(r, later, own_reason);
    }
    /// The origins from which the request does not pass. Afterwards it does not wait.
    origins kept_from(request& r, const routing::step& next = {}) {
        origins kept;
        for (const origin from : {origin::submitted, origin::got_room, origin::resumed, origin::routed,
                                  origin::connection_ready, origin::lost}) {
            if (!order.gate(r, from, next)) kept.push_back(from);
            if (r.where() != place::nowhere) order.remove(r);
        }
        return kept;
    }
    void reply() {
        engine.line->reply();
        order.pass_barriers();
    }

    const origins none;
    const origins before_sending{origin::submitted, origin::got_room, origin::resumed, origin::routed};
    const origins before_routing{origin::submitted, origin::got_room, origin::resumed};
    const origins all_but_lost{origin::submitted, origin::got_room, origin::resumed, origin::routed,
                               origin::connection_ready};
    const error lost{errc::connection_lost, "the first reason"};
    const detail::text_reply early{"early"};
    std::max_align_t no_wait{};
    caller one;
    caller two;
    std::deque<idle_request> requests;  // outlive the queues
    fake_owner engine;
    routing::router routes{1};
    routing::node_id a = routing::no_node;
    routing::node_id b = routing::no_node;
    timer_queue timers;
    slot_order order;
};

// --- the retry queue ---

TEST_F(slot_order_gate, is_open_from_every_origin_while_nothing_waits) {
    EXPECT_EQ(kept_from(write(&one)), none);
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, keeps_requests_behind_a_retry_for_their_slot_only) {
    retry(write(&one));
    EXPECT_FALSE(order.idle());
    EXPECT_EQ(kept_from(write()), all_but_lost);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
}

TEST_F(slot_order_gate, keeps_only_later_ones_of_the_caller_behind_a_retry_for_its_own_reason) {
    request& earlier = write(&one);
    retry(write(&one), true);
    EXPECT_EQ(kept_from(write(&one)), all_but_lost);
    EXPECT_EQ(kept_from(earlier), none);
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write()), none);
}

TEST_F(slot_order_gate, lets_reads_from_replicas_pass_a_retry) {
    retry(write(&one));
    request& r = read(&one);
    r.route.attempt.reset({.route = key_route::slot, .slot = slot, .reads = true});
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, does_not_keep_a_request_whose_exclusive_connection_is_ready) {
    retry(write());
    request& r = write();
    r.route.attempt.reset({.route = key_route::slot, .slot = slot, .apart = true});
    EXPECT_EQ(kept_from(r), before_sending);
}

TEST_F(slot_order_gate, resumes_in_the_order_of_submission_when_the_time_has_come) {
    request& first = write(&one);
    request& second = write(&two);
    retry(second);
    EXPECT_FALSE(order.gate(write(), origin::submitted));
    retry(first);
    timers.run(later - 1ms);
    EXPECT_EQ(engine.take(), events{});
    timers.run(later);
    EXPECT_EQ(engine.take(), (events{"route 1", "route 2", "route 3"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, releases_one_slot_or_all) {
    retry(write());
    retry(write(nullptr, other_slot));
    order.release(other_slot);
    EXPECT_EQ(engine.take(), events{"route 2"});
    order.release_all();
    EXPECT_EQ(engine.take(), events{"route 1"});
}

TEST_F(slot_order_gate, fails_all_that_still_wait_as_not_run) {
    request& given_up = write();
    retry(given_up);
    retry(write());
    retry(write());
    order.remove(given_up);
    order.fail_all(lost);
    EXPECT_EQ(engine.take(), (events{"fail 2", "fail 3"}));
    EXPECT_TRUE(order.idle());
}

// --- barriers ---

TEST_F(slot_order_gate, keeps_a_refused_request_until_the_later_ones_have_returned) {
    request& r = write(&one);
    engine.line->send();
    engine.line->send();
    order.refused(r);
    engine.line->send();  // after the refusal: it does not count
    EXPECT_FALSE(order.gate(r, origin::routed));
    reply();
    EXPECT_EQ(engine.take(), events{});
    engine.line->reply();
    EXPECT_TRUE(order.can_pass_barriers());
    order.pass_barriers();
    EXPECT_EQ(engine.take(), events{"route 1"});
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, does_not_keep_a_refused_request_if_nothing_else_is_in_flight) {
    request& r = write(&one);
    order.refused(r);
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, lets_a_refused_request_follow_ask_unless_its_script_was_lost) {
    request& r = write(&one);
    engine.line->send();
    order.refused(r);
    EXPECT_EQ(kept_from(r), before_sending);
    EXPECT_EQ(kept_from(r, {.asking = true}), before_routing);
    EXPECT_EQ(kept_from(r, {.asking = true, .lost_script = true}), before_sending);
}

TEST_F(slot_order_gate, keeps_callers_that_may_have_commands_where_a_slot_has_left) {
    order.begin_caller(one, 1);
    request& sent = write(&one);
    engine.line->send();
    routes.moved(slot, b);
    order.slots_left(engine.line, routing::slot_set::of(slot), sent.number());
    order.begin_caller(two, 2);
    EXPECT_EQ(kept_from(write(&two)), none) << "it has begun after the move";
    EXPECT_EQ(kept_from(write()), none);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
    request& r = write(&one);
    EXPECT_EQ(kept_from(r), before_sending);
    EXPECT_FALSE(order.gate(r, origin::submitted));
    reply();
    EXPECT_EQ(engine.take(), events{"route 5"});
}

TEST_F(slot_order_gate, needs_no_barrier_for_a_slot_that_leaves_while_no_caller_is_in_progress) {
    order.begin_caller(one, 1);
    order.end_caller();
    engine.line->send();
    order.slots_left(engine.line, routing::slot_set::of(slot), 1);
    EXPECT_FALSE(order.has_barriers());
}

TEST_F(slot_order_gate, keeps_the_siblings_of_a_command_that_was_sent_apart_until_its_reply) {
    request& apart = write(&one);
    const auto what = order.sending_apart(apart);
    engine.line->send();
    order.sent_apart(engine.line, what);
    request& sibling = write(&one);
    EXPECT_EQ(kept_from(sibling), before_sending);
    EXPECT_EQ(kept_from(apart), none);
    EXPECT_FALSE(order.gate(sibling, origin::submitted));
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
    reply();
    EXPECT_EQ(engine.take(), events{"route 2"});
}

TEST_F(slot_order_gate, resumes_the_siblings_of_a_split_command_after_its_reply) {
    request& split = write(&one);
    split.route.attempt.start(routes, {});
    split.route.attempt.on_error("TRYAGAIN Multiple keys request during rehashing of slot", routes, {});
    retry(split, true);
    retry(write(&one), true);
    retry(write(&two), true);
    order.release(slot);
    EXPECT_EQ(engine.take(), (events{"follow 1", "route 3"}));
    reply();
    EXPECT_EQ(engine.take(), events{"route 2"});
}

// --- late writes ---

TEST_F(slot_order_gate, keeps_a_write_while_its_lost_connection_is_open) {
    engine.first_attempt = late_write::open;
    request& r = late();
    EXPECT_EQ(kept_from(r), (origins{origin::resumed, origin::routed, origin::lost}));
    EXPECT_FALSE(order.gate(r, origin::lost));
    EXPECT_EQ(kept_from(write()), none) << "others need not wait";
    engine.first_attempt = late_write::prevented;
    order.release(slot);
    EXPECT_EQ(engine.take(), events{"route 1"});
}

TEST_F(slot_order_gate, asks_no_more_once_a_late_write_is_prevented) {
    request& r = late();
    EXPECT_TRUE(order.gate(r, origin::lost));
    engine.first_attempt = late_write::open;
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, asks_again_about_a_late_write_that_went_elsewhere) {
    engine.first_attempt = late_write::elsewhere;
    request& r = late();
    EXPECT_TRUE(order.gate(r, origin::routed, {.node = b}));
    EXPECT_EQ(engine.asked_about, b);
    engine.first_attempt = late_write::open;
    EXPECT_FALSE(order.gate(r, origin::resumed));
    EXPECT_EQ(engine.asked_about, a);
}

TEST_F(slot_order_gate, fails_a_write_whose_first_attempt_may_still_arrive) {
    engine.first_attempt = late_write::possible;
    EXPECT_FALSE(order.gate(late(), origin::lost));
    EXPECT_EQ(engine.take(), events{"in doubt 1"});
    EXPECT_NE(engine.failure.find(lost.text()), std::string::npos);
    EXPECT_TRUE(order.idle());
}

// --- the topology, limits, and connections of a call ---

TEST_F(slot_order_gate, keeps_only_the_same_caller_behind_a_wait_for_the_topology) {
    order.wait_for_topology(write(&one), false);
    EXPECT_EQ(kept_from(write(&one, other_slot)), before_routing);
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write()), none);
}

TEST_F(slot_order_gate, keeps_all_later_ones_behind_a_wait_for_the_topology_that_holds_all) {
    request& earlier = write();
    order.wait_for_topology(write(), true);
    EXPECT_EQ(kept_from(write(&two, other_slot)), before_routing);
    EXPECT_EQ(kept_from(write()), before_routing);
    EXPECT_EQ(kept_from(earlier), none);
}

TEST_F(slot_order_gate, submits_again_in_order_soon_after_news_of_the_topology) {
    order.wait_for_topology(write(), true);
    request& second = write();
    EXPECT_FALSE(order.gate(write(), origin::submitted));
    EXPECT_FALSE(order.gate(second, origin::got_room));
    order.topology_news();
    EXPECT_EQ(engine.take(), events{});
    timers.run(later);
    EXPECT_EQ(engine.take(), (events{"submit 1", "submit 2", "submit 3"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, fails_those_that_stop_waiting_for_the_topology) {
    order.wait_for_topology(write(&one), false);
    EXPECT_FALSE(order.gate(write(&one), origin::submitted));
    order.stop_waiting_for_topology(lost);
    EXPECT_EQ(engine.take(), (events{"fail 1", "fail 2"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, applies_limits_before_the_retry_queue_to_new_requests_and_after_it_to_resumed_ones) {
    retry(write());
    engine.full = true;
    EXPECT_EQ(kept_from(write(nullptr, other_slot)), (origins{origin::submitted, origin::resumed}));
    request& r = write();
    EXPECT_FALSE(order.gate(r, origin::submitted));
    EXPECT_EQ(order.retries().count_for(a), 1U);
    EXPECT_FALSE(order.gate(r, origin::resumed));
    EXPECT_EQ(order.retries().count_for(a), 2U);
}

TEST_F(slot_order_gate, keeps_a_first_attempt_on_own_connections_while_a_sibling_is_elsewhere) {
    request& r = confirmed(&one);
    EXPECT_EQ(kept_from(r), none);
    engine.sibling_elsewhere = true;
    EXPECT_EQ(kept_from(r), origins{origin::routed});
    EXPECT_EQ(kept_from(r, {.asking = true}), none);
    EXPECT_EQ(kept_from(r, {.reading = true}), none);
    EXPECT_EQ(kept_from(confirmed(nullptr)), none);
    EXPECT_EQ(kept_from(write(&one)), none);
    request& repeated = confirmed(&one);
    repeated.route.last_error = lost;
    EXPECT_EQ(kept_from(repeated), none);
    EXPECT_FALSE(order.gate(r, origin::routed));
    timers.run(later);
    EXPECT_EQ(engine.take(), events{"route 1"});
}

// --- commands that were overtaken ---

using slot_order_overtaking = slot_order_gate;

TEST_F(slot_order_overtaking, fails_only_earlier_refused_commands_of_the_caller_for_the_slot) {
    retry(write(&one));
    retry(write(&two));
    retry(write(&one, other_slot));
    EXPECT_FALSE(order.gate(write(&one), origin::submitted));  // waits, but was not refused
    const request& ran = write(&one);
    retry(write(&one));
    order.fail_overtaken(ran);
    EXPECT_EQ(engine.take(), events{"fail 1"});
    EXPECT_TRUE(engine.failure.starts_with("the first reason (not retried")) << engine.failure;
    order.release(slot);
    EXPECT_EQ(engine.take(), (events{"route 2", "route 4", "route 6"}));
}

TEST_F(slot_order_overtaking, by_a_read_makes_it_run_again_after_the_refused_command) {
    retry(write(&one));
    EXPECT_FALSE(order.runs_again(read(&two), early));
    request& r = read(&one);
    EXPECT_TRUE(order.runs_again(r, early));
    EXPECT_TRUE(r.may_have_run_before());
    order.release(slot);
    EXPECT_EQ(engine.take(), (events{"count 3", "route 1", "route 3"}));
}

TEST_F(slot_order_overtaking, by_a_write_fails_the_refused_command_and_leaves_a_read_its_early_reply) {
    retry(write(&one));
    EXPECT_TRUE(order.runs_again(read(&one), early));
    EXPECT_FALSE(order.runs_again(write(&one), early));
    EXPECT_EQ(engine.take(), (events{"count 2", "fail 1", "answer early 2"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_overtaking, by_a_write_that_timed_out_fails_commands_refused_before_and_after) {
    retry(write(&one));
    request& refused_later = write(&one);
    refused_later.route.last_error = lost;
    request& elsewhere = write(&one, other_slot);
    order.timed_out(write(&one));
    EXPECT_EQ(engine.take(), events{"fail 1"});
    EXPECT_FALSE(order.is_overtaken(elsewhere));
    EXPECT_FALSE(order.is_overtaken(write(&one)));
    EXPECT_TRUE(order.is_overtaken(refused_later));
    EXPECT_EQ(engine.take(), events{"fail 2"});
}

TEST_F(slot_order_overtaking, by_a_read_that_timed_out_is_harmless) {
    request& r = write(&one);
    retry(r);
    order.timed_out(read(&one));
    EXPECT_FALSE(order.may_have_been_overtaken(r));
    EXPECT_EQ(engine.take(), events{});
}

TEST_F(slot_order_overtaking, does_not_fail_calls_that_take_effect_once) {
    request& r = write(&one);
    r.facts().how = handling::once_script;
    retry(r);
    order.timed_out(write(&one));
    EXPECT_FALSE(order.is_overtaken(r));
    EXPECT_EQ(engine.take(), events{});
}

class slot_order_at_least_once : public slot_order_gate {
  public:
    slot_order_at_least_once() : slot_order_gate{{.at_least_once = true}} {}
};

TEST_F(slot_order_at_least_once, retries_although_a_later_write_has_timed_out) {
    request& r = write(&one);
    retry(r);
    order.timed_out(write(&one));
    EXPECT_FALSE(order.may_have_been_overtaken(r));
    order.release(slot);
    EXPECT_EQ(engine.take(), events{"route 1"});
}

// --- commands with keys of several slots, on a single server ---

class slot_order_of_one_server : public slot_order_gate {
  public:
    slot_order_of_one_server() : slot_order_gate{{.one_shard = true, .recheck = 1ms}} {}

    request& spanning(std::string_view name, caller* whose) {
        request& r = make(name, whose, slot);
        r.route.attempt.reset({.route = key_route::slot, .slot = slot, .spans_slots = true});
        return r;
    }
};

TEST_F(slot_order_of_one_server, keeps_every_slot_behind_a_command_that_spans_slots) {
    retry(spanning("mset", &one), true);
    EXPECT_EQ(kept_from(write(&one, other_slot)), all_but_lost);
    EXPECT_EQ(kept_from(write(&two, other_slot)), none);
}

TEST_F(slot_order_of_one_server, keeps_a_command_that_spans_slots_behind_a_retry_in_any_slot) {
    retry(write(&one, other_slot));
    EXPECT_EQ(kept_from(write(&one)), none);
    EXPECT_EQ(kept_from(spanning("mset", &one)), all_but_lost);
}

TEST_F(slot_order_of_one_server, resumes_all_slots_in_one_order_once_a_command_spans_them) {
    request& first = write(&one, other_slot);
    request& second = spanning("mset", &one);
    retry(write(&one));
    retry(first);
    retry(second);
    order.release(slot);
    EXPECT_EQ(engine.take(), (events{"route 1", "route 2", "route 3"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_of_one_server, fails_only_the_refused_commands_that_may_share_a_key_with_a_later_write) {
    retry(write(&one));
    retry(spanning("mset", &one));
    order.fail_overtaken(write(&one, other_slot));
    EXPECT_EQ(engine.take(), events{"fail 2"});
}

TEST_F(slot_order_of_one_server, keeps_the_first_reply_of_a_read_between_a_refused_write_and_a_later_one) {
    retry(write(&one));
    ASSERT_TRUE(order.runs_again(spanning("mget", &one), early));
    order.fail_overtaken(write(&one, other_slot));
    EXPECT_EQ(engine.take(), (events{"count 2", "fail 1", "answer early 2"}));
}

}  // namespace
}  // namespace valkeyxx::clients::slot_order_test
