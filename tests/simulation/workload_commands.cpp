// The callers' commands: which, with which keys, and how they are encoded.
#include <algorithm>
#include <array>

#include "features/exactly_once/once_member.hpp"
#include "servers/scripts.hpp"
#include "workload.hpp"

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::simulation {

encoded_command workload::make(std::uint32_t caller, std::size_t key_number, std::uint32_t batch, touch how) {
    encoded_command made = make_plain(caller, key_number, batch, how);
    record& r = world_.commands.of(static_cast<command_number>(world_.commands.all().size()));
    if (const auto limit = how == touch::together ? std::nullopt : own_limit(caller)) {
        made.options().set_within(*limit);
        r.deadline = r.submitted + *limit;
    }
    if (world_.settings.replica_reads && (r.what == operation::get || r.what == operation::mget)) {
        add_promises(made, r, how == touch::together);
    }
    if (!routing::harmful_twice(made.facts())) return made;
    const bool possible = features::once_obstacle({made.bytes(), &made.facts()}, world_.settings.single) == nullptr;
    const int marked = world_.settings.once_percent;
    if (world_.settings.client.repeat == repeat_policy::exactly_once) {
        r.exactly_once = possible || r.several_slots;  // then each part is
    } else if (possible && !made.facts().repeatable && marked != 0 && world_.random.percent(marked)) {
        made.take_effect_once();
        r.once = r.exactly_once = true;
    }
    return made;
}

encoded_command workload::make_plain(std::uint32_t caller, std::size_t key_number, std::uint32_t batch, touch how) {
    dice& random = world_.random;
    const key& k = world_.keys.keys()[key_number];
    record r;
    r.key = key_number;
    r.caller = caller;
    r.batch = batch;
    r.probe = how == touch::promise;
    r.submitted = scheduler::now();
    r.deadline = r.submitted + world_.settings.client.command_timeout;
    const bool alone = caller != nobody_waits && how != touch::together;
    auto luck = how == touch::try_to_write ? random.between<std::size_t>(40, 99) : random.below(100);
    const auto& promises = world_.settings.replica_reads;
    if (promises && how != touch::try_to_write && random.percent(promises->read_percent)) luck = random.below(37);
    if (luck < 30) {
        r.what = operation::get;
    } else if (luck < 37) {
        r.what = operation::mget;
    } else if (luck < 39 && alone) {
        r.what = operation::ping;
    } else if (luck < 40 && alone) {
        r.what = operation::dbsize;
    } else {
        switch (k.holds) {
            case content::text:
                r.what = luck < 75 ? operation::set : luck < 90 ? operation::mset : operation::del;
                break;
            case content::list_of_tokens:
                r.what = operation::append;
                break;
            case content::counter:
            case content::queue:
                r.what = operation::incr;
                break;
        }
    }
    const bool repeats = world_.settings.client.repeat == repeat_policy::at_least_once;
    r.once = !repeats && changes_its_key(r.what);
    const operation what = r.what;
    const bool single = world_.settings.single;
    // Each part of an MSET would have the command's number, so a cluster gets it for one slot.
    const bool one_slot = how == touch::together || (single ? !world_.settings.any_slots : what == operation::mset);
    const int one_key_percent = single || what == operation::mset ? 10 : 70;
    if ((what == operation::mget || what == operation::del || what == operation::mset) && caller != nobody_waits) {
        for (std::size_t more = random.percent(one_key_percent) ? 0 : random.below(5); more != 0; --more) {
            std::size_t other = one_slot ? key_number : random.below(world_.keys.keys().size());
            // Of the same slot, so that nothing has to be taken apart.
            if (one_slot || (!single && random.percent(60))) {
                for (std::size_t i = 0; i < world_.keys.keys().size(); ++i) {
                    if (i != key_number && world_.keys.keys()[i].slot == k.slot && random.percent(50)) other = i;
                }
            }
            if (other == key_number) continue;
            if (what == operation::mget || world_.keys.keys()[other].holds == content::text) {
                r.more_keys.push_back(other);
            }
        }
    }
    const std::vector<std::size_t> more_keys = r.more_keys;
    r.several_slots = !single && std::any_of(more_keys.begin(), more_keys.end(), [&](std::size_t other) {
        return world_.keys.keys()[other].slot != k.slot;
    });
    const command_number n = world_.commands.add(std::move(r));
    const std::string mark = "#" + std::to_string(n);
    // Not by the words alone: the number is one word more than the server knows, and the table would be at a loss.
    const auto many = [&](command_id id) {
        const std::string last = k.tag + mark;
        std::vector<std::string_view> words{k.name};
        for (const std::size_t other : more_keys) words.push_back(world_.keys.keys()[other].name);
        words.push_back(last);
        encoded_command all{id, words, encoded_command::keys::all};
        all.allow_split();
        return all;
    };
    const auto command = [](command_id id, encoded_command::keys where, const auto&... w) {
        const std::array<std::string_view, sizeof...(w)> args{std::string_view{w}...};
        return encoded_command{id, args, where};
    };
    using keys = encoded_command::keys;
    switch (what) {
        case operation::get:
            return command(command_id::getrange, keys::first, k.name, "0", mark);
        case operation::set:
            // The value ends in the number; sometimes it is long.
            return command(command_id::set, keys::first, k.name,
                           std::string(random.percent(5) ? random.below(3000) : 0, 'x') + mark);
        case operation::mset: {
            std::vector<std::string_view> words{k.name, mark};
            for (const std::size_t other : more_keys) words.insert(words.end(), {world_.keys.keys()[other].name, mark});
            return encoded_command{command_id::mset, words, keys::every_other};
        }
        case operation::append:
            // In a transaction, a script cannot be marked, nor what is with it.
            if (caller != nobody_waits && (how != touch::together || world_.settings.once_percent == 0) &&
                random.percent(world_.settings.script_percent)) {
                static const script appends{scripts::text};
                return appends.call({k.name}, {mark + ";"}).encoded();
            }
            return command(command_id::append, keys::first, k.name, mark + ";");
        case operation::incr:
            return command(command_id::incrby, keys::first, k.name, mark);
        case operation::del:
            return many(command_id::del);
        case operation::mget:
            return many(command_id::mget);
        case operation::ping:
            return command(command_id::ping, keys::none, mark);
        case operation::dbsize:
            break;
    }
    return command(command_id::dbsize, keys::none, mark);
}

}  // namespace valkeyxx::simulation
