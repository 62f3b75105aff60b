// The parts of <valkeyxx/structures.hpp> that are the same for all types.
#include <valkeyxx/structures.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/immortal.hpp"
#include "command_core/longest_expiry.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx {
namespace {

// ARGV: the field of the version or '', the expected version, the lifetime or '', the index of the last value, then
// names and values, then the names to remove. HSET is first, since a hash without fields would lose its time to live.
constexpr std::string_view hash_script_text = R"(
if ARGV[1] ~= '' and (redis.call('HGET', KEYS[1], ARGV[1]) or '0') ~= ARGV[2] then return nil end
local last = tonumber(ARGV[4])
if last > 4 then redis.call('HSET', KEYS[1], unpack(ARGV, 5, last)) end
if #ARGV > last then redis.call('HDEL', KEYS[1], unpack(ARGV, last + 1)) end
if ARGV[3] ~= '' then redis.call('PEXPIRE', KEYS[1], ARGV[3]) end
return ARGV[1] == '' and 1 or ARGV[last]
)";

std::string lifetime_text(const hash_options& options) {
    if (!options.lifetime) return {};
    if (options.lifetime->count() <= 0) {
        throw exception{
            error{errc::invalid_argument, "hash_options::lifetime is not positive: leave it out to keep the key"}};
    }
    return std::to_string(std::min(*options.lifetime, longest_expiry).count());
}

encoded_command call_hash_script(std::string_view key, const detail::hash_changes& changes, const hash_options& options,
                                 std::string_view version_field, std::string_view expected) {
    static const base::immortal<script> writer{std::string{hash_script_text}};
    const std::string lifetime = lifetime_text(options);
    const std::string last = std::to_string(4 + 2 * changes.set.size());
    std::vector<std::string_view> args{version_field, expected, lifetime, last};
    for (const auto& [name, text] : changes.set) args.insert(args.end(), {name, text});
    args.insert(args.end(), changes.removed.begin(), changes.removed.end());
    encoded_command call = (*writer).call(key, args).encoded();
    call.allow_retry_if_refused();
    return call;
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
    if (v.is_null()) {
        return error{errc::transaction_conflict,
                     "nothing was written, since the hash has another version: read it again"};
    }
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
