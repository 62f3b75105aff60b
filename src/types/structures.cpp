// The parts of <valkeyxx/structures.hpp> that are the same for all types.
#include <valkeyxx/structures.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "command_core/library_calls.hpp"
#include "command_core/longest_expiry.hpp"

namespace valkeyxx {
namespace {

std::string lifetime_text(const hash_options& options) {
    if (!options.lifetime) return {};
    if (options.lifetime->count() <= 0) {
        throw exception{
            error{errc::invalid_argument, "hash_options::lifetime is not positive: leave it out to keep the key"}};
    }
    return std::to_string(std::min<time_span>(*options.lifetime, longest_expiry).count());
}

encoded_command call_hash_script(std::string_view key, const detail::hash_changes& changes, const hash_options& options,
                                 std::string_view version_field, std::string_view expected) {
    const std::string lifetime = lifetime_text(options);
    const std::string last = std::to_string(4 + 2 * changes.set.size());
    std::vector<std::string_view> args{version_field, expected, lifetime, last};
    for (const auto& [name, text] : changes.set) args.insert(args.end(), {name, text});
    args.insert(args.end(), changes.removed.begin(), changes.removed.end());
    return call_of_hash_script(key, args);
}

}  // namespace

command<void> detail::hash_write(std::string_view key, const hash_changes& changes, const hash_options& options) {
    if (!changes.may_remove && !options.lifetime) return commands::hset(key, changes.set).as<void>();
    return command<void>{call_hash_script(key, changes, options, "", "")};
}

command<hash_update> detail::versioned_hash_write(std::string_view key, hash_changes changes,
                                                  const hash_options& options, std::string_view version_field,
                                                  std::optional<std::int64_t> expected) {
    if (!expected) {
        throw exception{error{errc::invalid_argument, "the version in \"" + std::string{version_field} +
                                                          "\" is negative, or the highest that its type can hold"}};
    }
    std::erase(changes.removed, version_field);
    std::erase_if(changes.set, [&](const auto& field) { return field.first == version_field; });
    changes.set.emplace_back(version_field, std::to_string(*expected + 1));  // the script returns the last value
    return command<hash_update>{call_hash_script(key, changes, options, version_field, std::to_string(*expected))};
}

result<hash_update> reply_to<hash_update>::from(reply_view v) {
    if (v.is_null()) return version_conflict();  // from an exactly-once record of version 0.3
    auto stored = v.as_integer();
    if (!stored) return std::move(stored).error();
    return hash_update{*stored};
}

error detail::entry_with_id() {
    return error{
        errc::unexpected_reply,
        "expected names and values, got an ID with its fields: read a std::pair<std::string, T>, or use from_fields()"};
}

error detail::missing_field(std::string_view name) {
    return error{errc::unexpected_reply,
                 "field \"" + std::string{name} +
                     "\" is missing; use std::optional for a member or a structure that may not exist"};
}

error detail::in_field(std::string_view name, const error& why) {
    return error{why.which(), "field \"" + std::string{name} + "\": " + why.text()};
}

}  // namespace valkeyxx
