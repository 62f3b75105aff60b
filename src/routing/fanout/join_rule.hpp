// The rule by which the replies to a command for several nodes, or to a split command, are joined.
#pragma once

#include <cstdint>

#include "command_core/table.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::routing {

enum class join_rule : std::uint8_t {
    first_part,   ///< the reply of the first part; they are all the same
    first_added,  ///< the reply that arrived first
    first_found,  ///< the reply of the first part that is not null, if there is one
    sum,
    counts,  ///< `sum`, but `first_part` for a form of the command that returns no number
    least,
    greatest,
    all_true,
    any_true,
    elements,      ///< one array with the elements of all replies
    once_each,     ///< the same without duplicates
    channels,      ///< names and numbers in turn: adds up the numbers of each name
    as_asked,      ///< the same for replies with the same names, which stay as they are
    by_key,        ///< one reply for each key, in the order of the keys
    one_per_part,  ///< an array of all replies
};

/// Follows the response policy of the command table. Commands without a policy go to several nodes only if the caller
/// chooses them. For these, the rule is chosen here.
/// @param taken_apart  true for the fragments of a command, false for whole replies of several nodes
join_rule join_rule_of(const listed_command& command, bool taken_apart) noexcept;
/// For the whole replies to a command that goes to several nodes without a target.
join_rule join_rule_by_reach(const listed_command& command) noexcept;
/// The same for whole replies of the nodes of a target, with regard to the type of the result.
join_rule join_rule_at(const target& to, const listed_command& command) noexcept;

}  // namespace valkeyxx::routing
