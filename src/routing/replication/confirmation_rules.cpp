#include "routing/replication/confirmation_rules.hpp"

#include <algorithm>
#include <cstdint>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "command_core/module_table.hpp"
#include "resp/encoder.hpp"
#include "routing/own_queries.hpp"
#include "routing/replication/replication.hpp"
#include "routing/replication/script_proof.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/repeat_rule.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::routing {

namespace {

// Which replies show that a command has changed something.
enum class proof : std::uint8_t { none, any, not_null, above_zero, simple_string };

proof proof_for(const command_facts& command) noexcept {
    if (command.how == handling::blocks) return proof::none;
    if (command.how == handling::once_script) return proof::any;
    switch (command.info->id) {
        case command_id::incr:
        case command_id::incrby:
        case command_id::incrbyfloat:
        case command_id::decr:
        case command_id::decrby:
        case command_id::append:
        case command_id::getset:
        case command_id::hincrby:
        case command_id::hincrbyfloat:
        case command_id::hmset:
        case command_id::hset:
        case command_id::lpush:
        case command_id::rpush:
        case command_id::mset:
        case command_id::setex:
        case command_id::psetex:
            return proof::any;
        case command_id::lmove:
        case command_id::rpoplpush:
        case command_id::xadd:
        case command_id::getdel:
            return proof::not_null;
        case command_id::del:
        case command_id::unlink:
        case command_id::setnx:
        case command_id::msetex:
        case command_id::hsetnx:
        case command_id::hdel:
        case command_id::sadd:
        case command_id::srem:
        case command_id::zadd:
        case command_id::zrem:
        case command_id::xack:
        case command_id::xdel:
        case command_id::lrem:
        case command_id::expire:
        case command_id::pexpire:
        case command_id::persist:
            return proof::above_zero;
        case command_id::set:  // null if its condition is not met; with GET, the reply is a bulk string
            return proof::simple_string;
        default:
            return proof::none;
    }
}

}  // namespace

bool is_pop_without_destination(const command_facts& command) noexcept {
    switch (command.info->id) {
        case command_id::lpop:
        case command_id::rpop:
        case command_id::lmpop:
        case command_id::blpop:
        case command_id::brpop:
        case command_id::blmpop:
        case command_id::spop:
        case command_id::zpopmin:
        case command_id::zpopmax:
        case command_id::zmpop:
        case command_id::bzpopmin:
        case command_id::bzpopmax:
        case command_id::bzmpop:
            return true;
        default:
            return command.info->id == module_id("JSON.ARRPOP");
    }
}

bool is_confirmed_by_default(const command_facts& command) noexcept {
    return can_be_confirmed(command) && !is_pop_without_destination(command);
}

int replicas_for(const command_facts& command, detail::call_options own, int of_client) noexcept {
    if (own.replicas() != 0) return can_be_confirmed(command) ? own.replicas() : 0;
    return of_client != 0 && !own.unconfirmed() && is_confirmed_by_default(command) ? of_client : 0;
}

bool is_repeated_if_unconfirmed(const command_facts& command, detail::call_options own, repeat_policy policy) noexcept {
    if (command.how == handling::blocks || is_pop_without_destination(command)) return false;
    return is_reading_transaction(command) || own.repeatable() || is_repeated_by(policy, command);
}

bool is_covered_by_wait(const command_facts& command, reply_view reply) noexcept {
    switch (proof_for(command)) {
        case proof::none:
            return (command.info->id == command_id::eval || command.info->id == command_id::evalsha) &&
                   reply.kind() == value_kind::simple_string && reply.text().starts_with(script_has_written);
        case proof::any:
            return true;
        case proof::not_null:
            return !reply.is_null();
        case proof::above_zero:
            return reply.kind() == value_kind::integer && reply.as_integer().value_or(0) > 0;
        case proof::simple_string:
            return reply.kind() == value_kind::simple_string;
    }
    return false;
}

bool is_covered_by_wait(const command_facts& command, std::string_view request, reply_view reply) {
    if (command.how != handling::transaction) return is_covered_by_wait(command, reply);
    const auto queued = queued_in(request);
    if (queued.size() != reply.size()) return false;
    auto next = queued.begin();
    return std::any_of(reply.begin(), reply.end(), [&next](reply_view each) {
        const listed_command* const info = listed(words_of(*next++));
        return info != nullptr && !each.is_error() && is_covered_by_wait({.info = info}, each);
    });
}

bool may_be_covered_by_wait(const command_facts& command) noexcept {
    return command.how == handling::transaction || proof_for(command) != proof::none;
}

order_key keys_behind(const command_facts& command, bool one_shard) noexcept {
    return command.route == key_route::slot ? order_key_of(command, one_shard) : every_slot;
}

error needs_info(const error& refusal) noexcept try {
    return error{{.code = refusal.which(),
                  .text = "WAIT may not count for this write, and the server's INFO does not tell its offsets (" +
                          refusal.text() + "): give the user the right +info",
                  .server_code = std::string{refusal.server_code()}}};
} catch (const std::bad_alloc&) {
    return refusal;
}

std::string_view wait_command(wait_room& room, int replicas, std::chrono::milliseconds limit) noexcept {
    char* out = std::ranges::copy(std::string_view{"*3\r\n$4\r\nWAIT\r\n"}, room.data()).out;
    for (const auto n : {static_cast<std::uint64_t>(replicas), static_cast<std::uint64_t>(limit.count())})
        out = resp::put_line_end(resp::put_decimal(resp::put_count(out, '$', resp::decimal_size(n)), n));
    return {room.data(), out};
}

error too_few_replicas(int answered, int wanted) {
    return error{{.code = errc::timed_out,
                  .text = std::to_string(answered) + " of " + std::to_string(wanted) +
                          " replicas have confirmed the write within the deadline",
                  .executed = executed::yes,
                  .unconfirmed = true}};
}

error unconfirmed(const error& why) noexcept try {
    if (why.executed() == executed::yes && why.may_have_run()) return why;
    return error{{.code = why.which(),
                  .text = "the write was not confirmed: " + why.text(),
                  .executed = executed::yes,
                  .server_code = std::string{why.server_code()},
                  .unconfirmed = true}};
} catch (const std::bad_alloc&) {
    return error{{.code = why.which(), .executed = executed::yes, .unconfirmed = true}};
}

}  // namespace valkeyxx::routing
