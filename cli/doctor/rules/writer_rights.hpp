// The rights that a promise needs, the questions that test them without running anything, and what the replies mean.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "cli/doctor/rules/examination.hpp"
#include "cli/doctor/rules/promise.hpp"

namespace valkeyxx::cli::doctor {

std::vector<question> rights_questions(const promise& made);
/// @param replies  one for each of these questions
/// @param node     its ACL LIST counts if it does not answer them
writer_rights read_rights(const promise& made, std::span<const result<value>> replies, const examined_node& node);

bool limits_databases(const std::set<std::string>& rules);
/// The order of a user's ACL rules is not known here, so this is true only if it does not matter.
/// @param except  rules such as "-config" that do not count
bool allows_everything(const std::set<std::string>& rules, std::span<const std::string_view> except = {});

}  // namespace valkeyxx::cli::doctor
