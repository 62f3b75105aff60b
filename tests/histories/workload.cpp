#include "histories/workload.hpp"

#include <array>
#include <string_view>
#include <utility>

#include <algorithm>
#include <valkeyxx/outcome.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::histories {
namespace {

enum class key_type : std::uint8_t { string, counter, hash, list, set };

key_type type_of(std::size_t key) {
    return static_cast<key_type>(key % 5);
}

command<value> encoded(const words& all) {
    const std::vector<std::string_view> views{all.begin(), all.end()};
    return raw<value>(views);
}

}  // namespace

caller::caller(const workload_plan& plan, recorder& into, int client, bool keeps_order, std::uint64_t seed)
    : plan_{plan}, recorder_{into}, client_{client}, keeps_order_{keeps_order}, random_{seed} {}

std::string caller::new_value() {
    return std::to_string(1 + below(999'999));
}

// Most replies tell something about the state, so that a wrong order shows soon, and the search is short.
words caller::write_to(std::size_t key) {
    const std::string& name = plan_.keys[key];
    const std::size_t choice = below(20);
    if (choice == 0) return {"DEL", name};
    const std::string part(1, static_cast<char>('a' + below(2)));
    switch (type_of(key)) {
        case key_type::string:
            if (choice < 7) return {"SET", name, new_value()};
            if (choice < 9) return {"SET", name, new_value(), choice == 7 ? "NX" : "XX"};
            return choice < 15 ? words{"SET", name, new_value(), "GET"} : words{"APPEND", name, new_value()};
        case key_type::counter:
            return {choice < 7 ? "SET" : "INCRBY", name, new_value()};
        case key_type::hash:
            if (choice < 3) return {"HDEL", name, part};
            return {choice < 6 ? "HSETNX" : choice < 12 ? "HSET" : "HINCRBY", name, part, new_value()};
        case key_type::list:
            return choice < 10 ? words{"RPUSH", name, new_value()} : words{"LPOP", name};
        case key_type::set:
            break;
    }
    return {choice < 11 ? "SADD" : "SREM", name, part};
}

std::size_t caller::key_beside(std::size_t key, bool any_slot) {
    const std::size_t other = below(plan_.keys.size());
    return any_slot || key_slot(plan_.keys[other]) == key_slot(plan_.keys[key]) ? other : key;
}

command<value> caller::command_for(const words& write) const {
    return write[0] == "LPOP" ? encoded(write).confirmed_by(plan_.replicas) : encoded(write);
}

std::size_t caller::start(std::vector<words> commands, bool keeps_order, std::string note) {
    return recorder_.start({.commands = std::move(commands),
                            .client = client_,
                            .keeps_order = keeps_order && keeps_order_,
                            .note = std::move(note)});
}

call caller::single(std::size_t key) {
    words write = write_to(key);
    if (write[0] == "APPEND" && !plan_.unlisted_append.empty() && percent(50)) {
        return {encoded({plan_.unlisted_append, write[1], write[2]}), {start({write}, true, "unlisted")}};
    }
    if (const std::size_t other = key_beside(key, plan_.any_slots);
        write[0] == "SET" && write.size() == 3 && other != key && type_of(other) <= key_type::counter) {
        write = {"MSET", write[1], write[2], plan_.keys[other], new_value()};
    }
    const command<value> plain = command_for(write);
    if (percent(plan_.session_percent)) return {plain, {start({write}, false, "in a session")}, true};
    if (percent(plan_.apart_percent)) return {plain.apart(), {start({write}, false, "apart")}};
    if (!percent(plan_.named_percent)) return {plain, {start({write}, true, "")}};
    const std::size_t index = start({write}, true, "named");
    const std::string name = "write " + std::to_string(index);
    const command<value> named = plain.exactly_once(name, std::chrono::hours{1});
    return {percent(plan_.hurried_percent) ? named.within(plan_.little_time) : named,
            {index},
            false,
            find_outcome<value>(name, write[1]).as<value>()};
}

call caller::several(std::size_t key) {
    pipeline all;
    std::vector<std::size_t> operations;
    for (std::size_t left = 1 + below(3); left != 0; --left) {
        const words write = write_to(percent(50) ? key : key_beside(key, true));
        all.add(command_for(write));
        operations.push_back(start({write}, true, "in a pipeline"));
    }
    return {std::move(all), std::move(operations)};
}

call caller::together(std::size_t key, bool in_session) {
    transaction all;
    std::vector<words> writes{write_to(key)};
    if (percent(70)) writes.push_back(write_to(key_beside(key, plan_.any_slots)));
    for (const words& write : writes) all.add(encoded(write));
    all.confirmed_by(plan_.replicas);
    const std::size_t index = start(writes, !in_session, in_session ? "a transaction in a session" : "a transaction");
    return {std::move(all), {index}, in_session};
}

call caller::next() {
    if (percent(50)) key_ = below(plan_.keys.size());
    const std::size_t kind = below(10);
    if (kind == 0) return several(key_);
    return kind == 1 ? together(key_, percent(4 * plan_.session_percent)) : single(key_);
}

call caller::read_all(std::size_t key) {
    constexpr std::array names{"GET", "GET", "HGETALL", "LRANGE", "SMEMBERS"};
    words read{names.at(static_cast<std::size_t>(type_of(key))), plan_.keys[key]};
    if (type_of(key) == key_type::list) read.insert(read.end(), {"0", "-1"});
    return {encoded(read), {start({read}, false, "the final data")}};
}

void note_end(recorder& into, const call& of, const result<value>& reply) {
    into.end(of.operations.front(), reply);
}

void note_end(recorder& into, const call& of, const pipeline_result& replies) {
    for (std::size_t nth = 0; nth < of.operations.size(); ++nth) into.end(of.operations[nth], replies, nth);
}

void note_end(recorder& into, const call& of, const result<pipeline_result>& replies) {
    into.end(of.operations.front(), replies);
}

void note_outcome(recorder& into, const call& of, const result<value>& answer) {
    if (!answer || answer->view().is_null()) return;
    into.found(of.operations.front(), answer->view().empty() ? reply_view{} : answer->view()[0]);
}

}  // namespace valkeyxx::histories
