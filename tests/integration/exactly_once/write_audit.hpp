// Compares what the servers have with what the callers of mixed_writes.hpp were told.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "integration/exactly_once/mixed_writes.hpp"

namespace valkeyxx::testing::mixed_writes {

struct findings {
    std::size_t acknowledged = 0;
    std::size_t missing = 0;  ///< acknowledged, and not there
    std::size_t doubled = 0;  ///< there more often than they can have run
    std::size_t failed = 0;
    std::vector<error> errors;  ///< those of the failed ones that have no excuse
};

/// For a change that is there so many times.
inline void judge(const change& one, std::size_t times, findings& found) {
    if (one.how == change::outcome::acknowledged && times == 0) ++found.missing;
    if (times > (one.how == change::outcome::has_not_run ? 0U : 1U)) ++found.doubled;
}

// Each number up to the final one belongs to one INCR. The sum alone would let a lost and a doubled one cancel out.
inline void audit_counter(client& reader, const std::vector<const change*>& increments, findings& found) {
    const std::int64_t last = std::stoll(reader.execute(commands::get(increments.front()->key)).value_or("0"));
    std::set<std::int64_t> replies;
    std::size_t in_doubt = 0;
    for (const change* one : increments) {
        if (one->how == change::outcome::may_have_run) ++in_doubt;
        if (one->how != change::outcome::acknowledged) continue;
        if (one->reply > last || !replies.insert(one->reply).second) ++found.missing;
    }
    const std::size_t unclaimed = static_cast<std::size_t>(last) - replies.size();
    found.doubled += unclaimed - std::min(unclaimed, in_doubt);
}

inline void audit_list(client& reader, const std::vector<const change*>& pushes, findings& found) {
    const auto elements = reader.execute(commands::lrange(pushes.front()->key, 0, -1));
    const std::multiset<std::string> tokens{elements.begin(), elements.end()};
    for (const change* one : pushes) judge(*one, tokens.count(one->token), found);
}

// A second HSET of a field replies 0.
inline void audit_hash(client& reader, const std::vector<const change*>& fields, findings& found) {
    const auto stored = reader.execute(commands::hgetall(fields.front()->key));
    for (const change* one : fields) {
        const bool ran_twice = one->how == change::outcome::acknowledged && one->reply == 0;
        judge(*one, ran_twice ? 2 : stored.count(one->token), found);
    }
}

inline void audit_strings(client& reader, const std::vector<const change*>& sets, findings& found) {
    pipeline reads;
    for (const change* one : sets) reads.add(commands::get(one->key));
    const pipeline_result values = reader.execute(reads);
    for (std::size_t i = 0; i < sets.size(); ++i) {
        judge(*sets[i], values.get<std::optional<std::string>>(i).value() == sets[i]->token ? 1 : 0, found);
    }
}

inline findings audit(client& reader, const std::deque<caller>& all) {
    findings found;
    std::map<std::pair<change::kind, std::string>, std::vector<const change*>> groups;  // all SETs are one
    for (const caller& who : all) {
        found.errors.insert(found.errors.end(), who.errors().begin(), who.errors().end());
        for (const change& one : who.changes()) {
            groups[{one.what, one.what == change::kind::set ? "" : one.key}].push_back(&one);
            ++(one.how == change::outcome::acknowledged ? found.acknowledged : found.failed);
        }
    }
    for (const auto& [group, changes] : groups) {
        if (group.first == change::kind::set) audit_strings(reader, changes, found);
        if (group.first == change::kind::increment) audit_counter(reader, changes, found);
        if (group.first == change::kind::push) audit_list(reader, changes, found);
        if (group.first == change::kind::field) audit_hash(reader, changes, found);
    }
    return found;
}

}  // namespace valkeyxx::testing::mixed_writes
