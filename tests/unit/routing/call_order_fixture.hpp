// Calls in a call_order, without an engine.
#pragma once

#include <cstdint>
#include <deque>
#include <string_view>
#include <vector>

#include "routing/order/call_order.hpp"

namespace valkeyxx::routing::call_order_fixture {

struct description {
    std::vector<std::string_view> keys{"k"};
    const void* caller = nullptr;
    order_key slot = 1;
    std::vector<call_trait> traits{};
    bool one_shard = false;
    bool among_calls = true;
};

class calls {
  public:
    calls() = default;
    calls(const calls&) = delete;
    calls& operator=(const calls&) = delete;
    ~calls() {
        for (call_order::call& c : all) order.leave(c);
    }

    /// Numbers begin at 1.
    call_order::call& add(const description& call = {}) {
        std::vector<key_id> keys;
        keys.reserve(call.keys.size());
        for (const std::string_view key : call.keys) keys.push_back(id_of_key(key, 1));
        base::flag_set<call_trait> traits;
        for (const call_trait each : call.traits) traits.add(each);
        traits.set(call_trait::spans_slots, call.slot == every_slot);
        std::vector<claim> claims;
        claims_of({.caller = call.caller,
                   .slot = call.slot,
                   .one_shard = call.one_shard,
                   .among_calls = call.among_calls,
                   .keys = keys,
                   .names_keys = !keys.empty()},
                  claims);
        call_order::call& made = all.emplace_back();
        order.enrol(made, all.size(), claims, traits);
        return made;
    }

    call_order::call& add_sent(const description& call = {}) {
        call_order::call& made = add(call);
        order.is_at(made, call_stage::sent, {.node = 0});
        return made;
    }

    std::vector<std::uint64_t> take_woken() {
        std::vector<std::uint64_t> numbers;
        while (order.has_woken()) numbers.push_back(order.take_woken().number());
        return numbers;
    }

    std::deque<call_order::call> all;
    call_order order;
};

}  // namespace valkeyxx::routing::call_order_fixture
