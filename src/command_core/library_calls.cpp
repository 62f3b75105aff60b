#include "command_core/library_calls.hpp"

#include <cassert>
#include <vector>

namespace valkeyxx {
namespace {

listed_command entry_with(command_id id, command_flags flag) noexcept {
    listed_command entry = info_of(id);
    entry.flags = entry.flags | flag;
    return entry;
}

const listed_command& entry_of_hash_script() noexcept {
    static const listed_command entry = entry_with(command_id::eval, command_flags::hash_script);
    return entry;
}

}  // namespace

// ARGV: the field of the version or '', the expected version, the lifetime or '', the index of the last value, then
// names and values, then the names to remove. HSET is first, since a hash without fields would lose its time to live.
// A version of "1.0" is read as 1, so it must match 1.
std::string_view hash_script_text() noexcept {
    return R"(
if ARGV[1] ~= '' and (redis.call('HGET', KEYS[1], ARGV[1]) or '0'):gsub('%.0+$', '') ~= ARGV[2] then
  return {err = 'HASHVERSION differs'}
end
local last = tonumber(ARGV[4])
if last > 4 then redis.call('HSET', KEYS[1], unpack(ARGV, 5, last)) end
if #ARGV > last then redis.call('HDEL', KEYS[1], unpack(ARGV, last + 1)) end
if ARGV[3] ~= '' then redis.call('PEXPIRE', KEYS[1], ARGV[3]) end
return ARGV[1] == '' and 1 or ARGV[last]
)";
}

encoded_command call_of_hash_script(std::string_view key, std::span<const std::string_view> arguments) {
    std::vector<std::string_view> all{hash_script_text(), "1", key};
    all.insert(all.end(), arguments.begin(), arguments.end());
    encoded_command call{command_id::eval, all, encoded_command::keys::by_table};
    call.describe_by(entry_of_hash_script());
    call.allow_retry_if_refused();
    return call;
}

bool is_version_conflict(std::string_view error_text) noexcept {
    return error_text == "HASHVERSION differs";
}

error version_conflict() {
    return error{errc::transaction_conflict, "nothing was written, since the hash has another version: read it again"};
}

const listed_command& entry_of(std::span<const std::string_view> words) noexcept {
    if (words.size() > 3 && words[0] == "EVAL" && words[1] == hash_script_text() && words[2] == "1")
        return entry_of_hash_script();
    const listed_command* const known = find_command(words[0], words.size() > 1 ? words[1] : std::string_view{});
    return known != nullptr ? *known : info_of(command_id::raw);
}

const listed_command& entry_for_patterns(command_id id) noexcept {
    assert(id == command_id::eval || id == command_id::set || id == command_id::delifeq);
    static const listed_command eval = entry_with(command_id::eval, command_flags::of_pattern);
    static const listed_command delifeq = entry_with(command_id::delifeq, command_flags::of_pattern);
    static const listed_command set = entry_with(command_id::set, command_flags::of_pattern);
    return id == command_id::eval ? eval : id == command_id::set ? set : delifeq;
}

}  // namespace valkeyxx
