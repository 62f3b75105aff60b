// Collects the commands of a transaction, and finds out where it runs and whether it may be repeated.
#include <algorithm>
#include <string>
#include <string_view>

#include "command_core/table.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/option_rules.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/retry/order_key.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx {
namespace {

constexpr std::string_view without_commands = "*1\r\n$5\r\nMULTI\r\n*1\r\n$4\r\nEXEC\r\n";
constexpr std::string_view exec_bytes = without_commands.substr(without_commands.rfind('*'));

// A transaction of this size does not have to grow.
constexpr std::size_t usual_bytes = 256;
constexpr std::size_t usual_commands = 4;

// Makes room for `more` elements, so that adding them does not throw.
template <class Container>
void make_room(Container& in, std::size_t more) {
    if (in.capacity() - in.size() < more) in.reserve(std::max(in.size() + more, 2 * in.capacity()));
}

// PUBSUB SHARDNUMSUB counts at the node of its transaction. It chooses that node only if no key does.
command_facts by_first_channel(std::string_view request, command_facts facts) {
    const auto slots = routing::slots_of_channels(request, facts);
    facts.route = key_route::unlisted;
    facts.slot = slots.empty() ? 0 : slots.front();
    return facts;
}

}  // namespace

transaction::transaction() {
    clear();
}

void transaction::clear() {
    bytes_.reserve(usual_bytes);
    bytes_.assign(without_commands);
    facts_ = {.info = &info_of(command_id::exec), .repeatable = true, .how = handling::transaction};
    entries_.clear();
    sent_ = 0;
    has_once_ = needs_primary_ = false;
    has_writes_ = false;
    guessed_ = false;
    impossible_.reset();
}

void transaction::append(const encoded_command& c) {
    const command_facts& facts = c.facts();
    if (facts.how == handling::moved_from) detail::throw_moved_from();
    if (bytes_.empty()) clear();  // the transaction was moved from
    if (c.options().any()) {
        if (const auto why = routing::objection_to(c.options(), facts, {.way = routing::call_way::transaction}))
            throw exception{error{errc::invalid_argument, c.name() + ": " + why->text()}};
    }
    if (facts.how == handling::binds || facts.how == handling::breaks || facts.how == handling::refreshes) {
        const std::string advice = counts_replicas(*facts.info) ? std::string{": "} + wait_needs_session : "";
        throw exception{error{errc::invalid_argument, c.name() + " cannot be part of a transaction" + advice}};
    }
    if (facts.how == handling::without_keys) {
        entries_.push_back({facts.info, false});
        return;
    }
    std::string room;
    const std::string_view command = detail::whole_request(c.bytes(), c.memory(), room);
    // Everything that can fail comes first. Without EXEC, the transaction would take in the commands of other callers.
    make_room(bytes_, command.size());
    make_room(entries_, entries_.empty() ? usual_commands : 1);
    note_slot(facts.info->reach == command_reach::shard_channels ? by_first_channel(command, facts) : facts);
    if (impossible_) facts_.info = &routing::entry_across_slots();
    facts_.repeatable = facts_.repeatable && routing::only_reads(facts);
    bytes_.resize(bytes_.size() - exec_bytes.size());
    bytes_ += command;
    bytes_ += exec_bytes;
    if (c.options().any()) {
        has_once_ = has_once_ || c.options().once();
        needs_primary_ = needs_primary_ || c.options().bounded() || c.options().has_reads();
    }
    if (facts.own_retries) {
        facts_.retries = (facts_.own_retries ? facts_.retries & facts.retries : facts.retries) & 31;
        facts_.own_retries = true;
    }
    has_writes_ = has_writes_ || (routing::is_confirmed_by_default(facts) && !c.options().unconfirmed());
    entries_.push_back({facts.info, true, c.memory() != nullptr ? c.memory()->buffer : std::nullopt});
    ++sent_;
}

void transaction::note_slot(const command_facts& facts) {
    const auto name = [&facts] {
        return facts.info->id == command_id::raw ? "a command" : std::string{facts.info->name};
    };
    switch (facts.route) {
        case key_route::slot:
            if (facts_.route != key_route::slot || guessed_) {
                facts_.route = key_route::slot;
                facts_.slot = facts.slot;
                guessed_ = false;
            } else if (facts_.slot != facts.slot && !impossible_) {
                impossible_.emplace(errc::cross_slot,
                                    name() + " is for slot " + std::to_string(facts.slot) +
                                        ", but the transaction is for slot " + std::to_string(facts_.slot) +
                                        ": a transaction runs on one node; give its keys a common hash tag such "
                                        "as {user:1}");
            }
            break;
        case key_route::cross_slot:
            if (!impossible_) {
                impossible_.emplace(errc::cross_slot, name() +
                                                          " has keys in different slots, but a transaction "
                                                          "runs on one node");
            }
            break;
        case key_route::unlisted:  // the first argument is probably the key; if not, the server replies with MOVED
            if (facts_.route != key_route::slot) {
                facts_.route = key_route::slot;
                facts_.slot = facts.slot;
                guessed_ = true;
            }
            break;
        case key_route::named_node:
            if (!impossible_) {
                impossible_.emplace(errc::invalid_argument,
                                    name() + " changes the node that runs it, which a transaction cannot name");
            }
            break;
        case key_route::any:
        case key_route::owners:
            if (!impossible_ && routing::spread_of(facts) != routing::spread::one) {
                impossible_.emplace(errc::invalid_argument,
                                    name() + " is for several nodes, but a transaction runs on one");
            }
            break;
    }
}

}  // namespace valkeyxx
