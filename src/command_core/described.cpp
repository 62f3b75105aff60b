#include "command_core/described.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "resp/field.hpp"

namespace valkeyxx {
namespace {

constexpr std::array flag_names{
    std::pair<std::string_view, command_flags>{"write", command_flags::write},
    std::pair<std::string_view, command_flags>{"readonly", command_flags::readonly},
    std::pair<std::string_view, command_flags>{"denyoom", command_flags::denyoom},
    std::pair<std::string_view, command_flags>{"admin", command_flags::admin},
    std::pair<std::string_view, command_flags>{"pubsub", command_flags::pubsub},
    std::pair<std::string_view, command_flags>{"noscript", command_flags::noscript},
    std::pair<std::string_view, command_flags>{"blocking", command_flags::blocking},
    std::pair<std::string_view, command_flags>{"fast", command_flags::fast},
    std::pair<std::string_view, command_flags>{"no_mandatory_keys", command_flags::no_mandatory_keys},
    std::pair<std::string_view, command_flags>{"no_multi", command_flags::no_multi},
    std::pair<std::string_view, command_flags>{"movablekeys", command_flags::movablekeys},
    std::pair<std::string_view, command_flags>{"module", command_flags::module},
};

constexpr std::array key_flag_names{
    std::pair<std::string_view, key_flags>{"RO", key_flags::read_only},
    std::pair<std::string_view, key_flags>{"RW", key_flags::read_write},
    std::pair<std::string_view, key_flags>{"OW", key_flags::overwrite},
    std::pair<std::string_view, key_flags>{"RM", key_flags::remove},
    std::pair<std::string_view, key_flags>{"not_key", key_flags::not_key},
    std::pair<std::string_view, key_flags>{"incomplete", key_flags::incomplete},
    std::pair<std::string_view, key_flags>{"variable_flags", key_flags::variable_flags},
};

constexpr std::array request_policies{
    std::pair<std::string_view, request_policy>{"all_nodes", request_policy::all_nodes},
    std::pair<std::string_view, request_policy>{"all_shards", request_policy::all_shards},
    std::pair<std::string_view, request_policy>{"multi_shard", request_policy::multi_shard},
    std::pair<std::string_view, request_policy>{"special", request_policy::special},
};

constexpr std::array response_policies{
    std::pair<std::string_view, response_policy>{"one_succeeded", response_policy::one_succeeded},
    std::pair<std::string_view, response_policy>{"all_succeeded", response_policy::all_succeeded},
    std::pair<std::string_view, response_policy>{"agg_logical_and", response_policy::agg_logical_and},
    std::pair<std::string_view, response_policy>{"agg_logical_or", response_policy::agg_logical_or},
    std::pair<std::string_view, response_policy>{"agg_min", response_policy::agg_min},
    std::pair<std::string_view, response_policy>{"agg_max", response_policy::agg_max},
    std::pair<std::string_view, response_policy>{"agg_sum", response_policy::agg_sum},
    std::pair<std::string_view, response_policy>{"special", response_policy::special},
};

template <class Names>
auto named(const Names& names, std::string_view word) {
    const auto found =
        std::find_if(names.begin(), names.end(), [&](const auto& n) { return same_word(n.first, word); });
    return found != names.end() ? std::optional{found->second} : std::nullopt;
}

template <class Set, class Names>
Set set_of(const Names& names, reply_view words) {
    Set all{};
    for (const reply_view word : words) {
        if (const auto bit = named(names, word.text())) all = all | *bit;
    }
    return all;
}

void read_tip(std::string_view tip, listed_command& into) {
    constexpr std::string_view request = "request_policy:";
    constexpr std::string_view response = "response_policy:";
    if (tip.starts_with(request)) {
        into.request = named(request_policies, tip.substr(request.size())).value_or(request_policy::none);
    } else if (tip.starts_with(response)) {
        into.response = named(response_policies, tip.substr(response.size())).value_or(response_policy::none);
    }
}

// Few modules give tips, so the name counts, too. FT.AGGREGATE makes the cursors of FT.CURSOR.
command_reach reach_of_described(const listed_command& command, bool reply_may_differ) {
    if (command.response != response_policy::special) {
        if (command.request == request_policy::all_shards) return command_reach::all_shards;
        if (command.request == request_policy::all_nodes) return command_reach::all_nodes;
    }
    if (!command.has(command_flags::readonly)) return command_reach::keys;
    const auto has_word = [name = command.name](std::string_view word) {
        for (std::size_t at = 0; at < name.size(); ++at) {
            if (same_word(name.substr(at, word.size()), word)) return true;
        }
        return false;
    };
    if (has_word("SCAN") || has_word("CURSOR") || has_word("FT.AGGREGATE")) return command_reach::cursor;
    return reply_may_differ ? command_reach::unreplicated : command_reach::keys;
}

std::int16_t small(reply_view number) {
    const auto n = number.as_integer();
    return n && std::in_range<std::int16_t>(*n) ? static_cast<std::int16_t>(*n) : std::int16_t{0};
}

key_extent read_extent(reply_view find) {
    const std::string_view kind = resp::field(find, "type").text();
    const reply_view how = resp::field(find, "spec");
    if (kind == "range") {
        return key_extent::range(small(resp::field(how, "lastkey")), small(resp::field(how, "keystep")),
                                 small(resp::field(how, "limit")));
    }
    if (kind == "keynum") {
        return key_extent::counted(small(resp::field(how, "keynumidx")), small(resp::field(how, "firstkey")),
                                   small(resp::field(how, "keystep")));
    }
    return {};
}

// With a step of 0, the search for keys would never end.
bool usable(const key_spec& spec) {
    return spec.begin.how != key_begin::kind::unknown && spec.extent.how != key_extent::kind::unknown &&
           spec.extent.step > 0 && !has(spec.flags, key_flags::incomplete);
}

}  // namespace

std::unique_ptr<const described_command> described_command::read(reply_view entry, std::string_view name) {
    std::unique_ptr<described_command> made{new described_command};
    made->name_ = name;
    if (!made->read_entry(entry)) return nullptr;
    return made;
}

// Elements: name, arity, flags, first key, last key and step (older than key specs), ACL categories, tips, key specs,
// subcommands. Servers before version 7 send the first seven. Source: https://valkey.io/commands/command
bool described_command::read_entry(reply_view entry) {
    if (!entry.is_aggregate() || entry.size() < 6) return false;
    const bool is_older = entry.size() < 10;
    info_.name = name_;
    info_.words = static_cast<std::uint8_t>(1 + std::count(name_.begin(), name_.end(), ' '));
    info_.arity = static_cast<std::int8_t>(std::clamp<int>(small(entry[1]), -128, 127));
    info_.flags = set_of<command_flags>(flag_names, entry[2]);
    if (is_older) info_.flags = info_.flags | command_flags::module;  // they do not tell
    // For a module, `readonly` only says that no key changes: FT.CURSOR READ has it, and moves its cursor.
    info_.changes_nothing = info_.has(command_flags::readonly) && !info_.has(command_flags::module);
    if (info_.has(command_flags::blocking)) info_.how = handling::blocks;
    if (is_older) {
        info_.reach = reach_of_described(info_, false);
        read_key_range(entry);
        return true;
    }
    bool reply_may_differ = false;
    for (const reply_view tip : entry[7]) {
        read_tip(tip.text(), info_);
        reply_may_differ = reply_may_differ || same_word(tip.text(), "nondeterministic_output");
    }
    info_.reach = reach_of_described(info_, reply_may_differ);

    std::vector<key_spec> specs;
    for (const reply_view spec : entry[8]) {
        const auto read = read_spec(spec);
        if (!read || !usable(*read)) hides_keys_ = true;
        if (read) specs.push_back(*read);
    }
    hides_keys_ = hides_keys_ || specs.size() > key_spec_list::capacity;
    switch (hides_keys_ ? 0 : specs.size()) {
        case 1:
            info_.keys = {specs[0]};
            break;
        case 2:
            info_.keys = {specs[0], specs[1]};
            break;
        case 3:
            info_.keys = {specs[0], specs[1], specs[2]};
            break;
        default:
            // For a module without key specs, the flag `movablekeys` may be the only hint that the server must find the
            // keys.
            hides_keys_ = hides_keys_ || info_.has(command_flags::movablekeys);
            break;
    }

    for (const reply_view sub : entry[9]) {
        const std::string_view full = !sub.empty() ? sub[0].text() : std::string_view{};  // "client|list"
        const std::string word{full.substr(std::min(full.find('|') + 1, full.size()))};
        if (auto read = described_command::read(sub, name_ + ' ' + word)) subcommands_.push_back(std::move(read));
    }
    info_.has_subcommands = !subcommands_.empty();
    return true;
}

void described_command::read_key_range(reply_view entry) {
    const std::int16_t first = small(entry[3]);
    const std::int16_t last = small(entry[4]);
    const std::int16_t step = small(entry[5]);
    hides_keys_ = info_.has(command_flags::movablekeys) || (first > 0 && (step <= 0 || (last >= 0 && last < first)));
    if (hides_keys_ || first <= 0) return;
    const auto relative = static_cast<std::int16_t>(last < 0 ? last : last - first);
    info_.keys = {key_spec{key_begin::at(first), key_extent::range(relative, step, 0)}};
}

std::optional<key_spec> described_command::read_spec(reply_view spec) {
    const reply_view begin = resp::field(spec, "begin_search");
    const reply_view how = resp::field(begin, "spec");
    key_spec read;
    if (const std::string_view kind = resp::field(begin, "type").text(); kind == "index") {
        read.begin = key_begin::at(small(resp::field(how, "index")));
    } else if (kind == "keyword") {
        keywords_.emplace_back(resp::field(how, "keyword").text());
        read.begin = key_begin::after(keywords_.back(), small(resp::field(how, "startfrom")));
    } else if (kind != "unknown") {
        return std::nullopt;
    }
    read.extent = read_extent(resp::field(spec, "find_keys"));
    read.flags = set_of<key_flags>(key_flag_names, resp::field(spec, "flags"));
    return read;
}

const described_command* described_command::subcommand(std::string_view name) const noexcept {
    for (const auto& sub : subcommands_) {
        if (same_word(std::string_view{sub->name_}.substr(name_.size() + 1), name)) return sub.get();
    }
    return nullptr;
}

}  // namespace valkeyxx
