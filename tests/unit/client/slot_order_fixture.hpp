// A slot_order with an engine and a connection that only record what happens.
#pragma once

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

using namespace std::chrono_literals;
using origin = slot_order::origin;
using place = request::place;
using origins = std::vector<origin>;
using events = std::vector<std::string>;

inline constexpr std::uint16_t slot = 100;
inline constexpr std::uint16_t other_slot = 200;
inline constexpr io::time_point later = io::time_point::max() - 1h;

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

class slot_order_gate : public ::testing::Test {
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
        r.route.leases = reinterpret_cast<call_leases*>(&no_wait);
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
            if (r.where() != place::nowhere) r.holder().remove(r);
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

}  // namespace valkeyxx::clients::slot_order_test
