#include "patterns/consumer/group_commands.hpp"

#include "base/immortal.hpp"
#include "command_core/library_calls.hpp"

#include <valkeyxx/commands/streams.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::patterns::consuming {
namespace {

// The name of a consumer says after how many idle milliseconds its entries are free. That is the lease of a real one,
// and the pause of those that only hold entries until their retry.
constexpr auto shared_lua = R"lua(
local stream, group, me = KEYS[1], ARGV[1], ARGV[2]
local problems = {}
local function report(id, text, is_lost) problems[#problems + 1] = {id, text, is_lost and 1 or 0} end
local function report_deleted(id) report(id, 'was deleted or trimmed from the stream before it was done') end
-- A script blocks the server, so it reads no further entries when it has read a megabyte.
local bytes_left = 1000000
local function count_bytes(entry)
  for _, text in ipairs(entry[2]) do bytes_left = bytes_left - #text end
end
local function by_name(list)
  local map = {}
  for i = 1, #list, 2 do map[list[i]] = list[i + 1] end
  return map
end
local function find_group()
  if redis.call('EXISTS', stream) == 0 then return nil end
  for _, list in ipairs(redis.call('XINFO', 'GROUPS', stream)) do
    local one = by_name(list)
    if one.name == group then return one end
  end
end
local function find_entry(id) return redis.call('XRANGE', stream, id, id)[1] end
local function digest_of(entry) return redis.sha1hex(cmsgpack.pack(entry[2])) end
local function assign(id, owner, attempts)
  if #redis.call('XCLAIM', stream, group, owner, 0, id, 'RETRYCOUNT', attempts, 'JUSTID') == 0 then report_deleted(id) end
end
local function retry_after(pause, id, attempts) assign(id, 'valkeyxx:1:' .. pause .. ':retry', attempts) end
)lua";

constexpr auto take_lua = R"lua(
local count, check, lease = tonumber(ARGV[3]), ARGV[4] == '1', tonumber(ARGV[5])
local max_attempts, takes_suspect = tonumber(ARGV[6]), ARGV[7] == '1'
local held, taken = {}, {}
for i = 8, #ARGV do held[ARGV[i]] = true end
local function has_room() return #taken < count and bytes_left > 0 end
local function take(entry, attempt, is_suspect)
  count_bytes(entry)
  takes_suspect = takes_suspect and not is_suspect
  held[entry[1]] = true
  taken[#taken + 1] = {entry[1], entry[2], attempt, digest_of(entry), is_suspect and 1 or 0}
end
local function take_from(owner)
  -- An entry of this consumer that it does not hold was in a lost reply: its attempt has not begun.
  local is_me = owner.name == me
  local has_paused = string.find(owner.name, '^valkeyxx:1:%d+:retry$')
  local free_after = is_me and 0 or tonumber(string.match(owner.name, '^valkeyxx:1:(%d+):')) or lease
  -- IDLE may read the whole list. Of a long one, only the oldest entries are looked at.
  local idle = owner.pending <= 10000 and free_after or 0
  for _, one in ipairs(redis.call('XPENDING', stream, group, 'IDLE', idle, '-', '+', #ARGV + 200, owner.name)) do
    local id, attempt = one[1], one[4] + (is_me and 0 or 1)
    -- One death is rarely the fault of an entry, so a second attempt is only suspect if it is the last.
    local is_suspect = not has_paused and attempt > 1 and attempt >= math.min(3, max_attempts) and attempt <= max_attempts
    if has_room() and one[3] >= free_after and not held[id] and (takes_suspect or not is_suspect) then
      local entry = find_entry(id)
      if entry then
        assign(id, me, attempt)
        take(entry, attempt, is_suspect)
      else
        redis.call('XACK', stream, group, id)
        report_deleted(id)
      end
    end
  end
end

if not find_group() then redis.call('XGROUP', 'CREATE', stream, group, '0', 'MKSTREAM') end
for _, list in ipairs(check and redis.call('XINFO', 'CONSUMERS', stream, group) or {}) do
  local owner = by_name(list)
  if owner.pending > 0 then
    if has_room() then take_from(owner) end
  elseif owner.name ~= me and owner.idle >= lease then
    redis.call('XGROUP', 'DELCONSUMER', stream, group, owner.name)
  end
end
local is_full = not has_room()
while has_room() do
  local step = math.min(count - #taken, #taken + 1)
  local new = redis.call('XREADGROUP', 'GROUP', group, me, 'COUNT', step, 'STREAMS', stream, '>')
  if not new or #new[1][2] == 0 then break end
  for _, entry in ipairs(new[1][2]) do take(entry, 1) end
end
return {taken, problems, find_group()['last-delivered-id'], is_full and 1 or 0}
)lua";

constexpr auto update_lua = R"lua(
local deletes, has_group = ARGV[3] == '1', find_group()
local function finish(id)
  redis.call('XACK', stream, group, id)
  if deletes then redis.call('XDEL', stream, id) end
end
local function add_dead_letter(entry, reason)
  local fields = entry[2]
  -- unpack() takes fewer than 8,000 values.
  if #fields > 7000 then fields = {'dead:fields', cjson.encode(fields)} end
  return redis.pcall('XADD', KEYS[2], '*', 'dead:id', entry[1], 'dead:group', group, 'dead:reason', reason, unpack(fields))
end
local function update(action, id, digest, attempt, pause, reason)
  local pending = has_group and redis.call('XPENDING', stream, group, id, id, 1)[1]
  local is_mine = pending and pending[2] == me
  if action == 'renew' then
    if is_mine then return assign(id, me, pending[4]) end
    return report(id, 'was taken over by another consumer or is not pending any more, and may run twice', true)
  end
  local entry = find_entry(id)
  if not entry then
    redis.call('XACK', stream, group, id)
    return action ~= 'done' and report_deleted(id)
  end
  if digest_of(entry) ~= digest then return end
  if action == 'done' then return finish(id) end
  if not is_mine or pending[4] ~= tonumber(attempt) then return end
  if action == 'back' then return retry_after(0, id, attempt - 1) end
  if action == 'retry' then return retry_after(pause, id, attempt) end
  local added = add_dead_letter(entry, reason)
  if type(added) == 'string' then return finish(id) end
  retry_after(pause, id, attempt)
  report(id, 'stays pending, since the dead-letter stream refuses it: ' .. added.err)
end

for i = 4, #ARGV, 6 do update(unpack(ARGV, i, i + 5)) end
return problems
)lua";

constexpr auto leave_lua = R"lua(
local found = find_group()
if not found then return problems end
for _, one in ipairs(redis.call('XPENDING', stream, group, '-', '+', found.pending + 1, me)) do
  retry_after(0, one[1], math.max(one[4] - 1, 0))
end
redis.call('XGROUP', 'DELCONSUMER', stream, group, me)
return problems
)lua";

// The server's own count is missing before version 7 and after XDEL, and can be too high after a failover.
constexpr auto lag_lua = R"lua(
local length = redis.call('XLEN', stream)
local found = find_group() or {['last-delivered-id'] = '0-0', pending = 0, lag = length}
local function entry_after(id) return redis.call('XRANGE', stream, '(' .. id, '+', 'COUNT', 1)[1] end
local first = entry_after(found['last-delivered-id'])
local waiting, entry = 0, first
while entry and waiting < 100 and bytes_left > 0 do
  count_bytes(entry)
  waiting, entry = waiting + 1, entry_after(entry[1])
end
if entry then waiting = found.lag and math.max(waiting + 1, math.min(found.lag, length)) or false end
local oldest = found.pending > 0 and redis.call('XPENDING', stream, group, '-', '+', 1)[1] or first
local time = redis.call('TIME')
local age = oldest and time[1] * 1000 + time[2] / 1000 - string.match(oldest[1], '%d+') or 0
return {waiting, found.pending, math.max(age, 0)}
)lua";

const char* action_for(job_state state) noexcept {
    switch (state) {
        case job_state::done:
            return "done";
        case job_state::given_back:
            return "back";
        case job_state::postponed:
        case job_state::retry:
            return "retry";
        case job_state::dead:
            return "dead";
        default:
            return "renew";
    }
}

}  // namespace

group_commands::group_commands(std::string stream, std::string group, const consumer_options& options,
                               std::string_view token)
    : stream_{std::move(stream)},
      group_{std::move(group)},
      options_{options},
      name_{"valkeyxx:1:" + std::to_string(options.lease.count()) + ':' + options.label + ':' + std::string{token}} {}

command<value> group_commands::call(const script& code, std::vector<std::string> arguments,
                                    bool with_dead_letters) const {
    std::vector<std::string> keys{stream_};
    if (with_dead_letters) keys.push_back(dead_letter_stream(stream_));
    arguments.insert(arguments.begin(), {group_, name_});
    return for_pattern(code.call(keys, arguments)).within(options_.timeout);
}

command<take_reply> group_commands::take(int count, bool check, bool one_suspect, const held_jobs& held) const {
    static const base::immortal<script> code{std::string{shared_lua} + take_lua};
    std::vector<std::string> arguments{std::to_string(count), check ? "1" : "0", std::to_string(options_.lease.count()),
                                       std::to_string(options_.max_attempts), one_suspect ? "1" : "0"};
    if (check) {
        for (const auto& one : held) arguments.push_back(one->entry.id);
    }
    return call(*code, std::move(arguments)).as<take_reply>();
}

command<void> group_commands::await_entry(const std::string& after_id, std::chrono::milliseconds time) const {
    return commands::xread(stream_, after_id, {.count = 1, .block = time})
        .read(read_from::primary)
        .within(time + options_.timeout)
        .as<void>();
}

command<entry_problems> group_commands::update(const held_jobs& jobs) const {
    static const base::immortal<script> code{std::string{shared_lua} + update_lua};
    std::vector<std::string> arguments{options_.delete_finished ? "1" : "0"};
    bool has_dead = false;
    for (const auto& one : jobs) {
        const bool is_dead = one->state == job_state::dead;
        has_dead = has_dead || is_dead;
        // A dead letter only pauses if it cannot be written.
        const auto pause =
            is_dead || one->state == job_state::postponed ? options_.lease : pause_after(one->entry.attempt, options_);
        arguments.insert(arguments.end(),
                         {action_for(one->state), one->entry.id, one->digest, std::to_string(one->entry.attempt),
                          std::to_string(pause.count()), one->reason});
    }
    return call(*code, std::move(arguments), has_dead).repeatable().as<entry_problems>();
}

command<entry_problems> group_commands::leave() const {
    static const base::immortal<script> code{std::string{shared_lua} + leave_lua};
    return call(*code, {}).repeatable().as<entry_problems>();
}

command<lag_reply> group_commands::lag() const {
    static const base::immortal<script> code{std::string{shared_lua} + lag_lua};
    return call(*code, {}).repeatable().as<lag_reply>();
}

command<std::int64_t> group_commands::count_dead() const {
    return commands::xlen(dead_letter_stream(stream_)).read(read_from::primary).within(options_.timeout);
}

}  // namespace valkeyxx::patterns::consuming

namespace valkeyxx {

result<patterns::consuming::take_reply> reply_to<patterns::consuming::take_reply>::from(reply_view v) {
    using namespace patterns::consuming;
    using entry = std::tuple<std::string, decltype(job::fields), std::int64_t, std::string, bool>;
    auto parts = decode<std::tuple<std::vector<entry>, entry_problems, std::string, bool>>(v);
    if (!parts) return parts.error();
    auto& [entries, problems, last_id, is_full] = *parts;
    take_reply reply{{}, std::move(problems), std::move(last_id), is_full};
    for (auto& [id, fields, attempt, digest, is_suspect] : entries) {
        job one{.id = std::move(id), .fields = std::move(fields), .attempt = attempt};
        reply.taken.push_back(std::make_shared<held_job>(
            held_job{.entry = std::move(one), .digest = std::move(digest), .is_suspect = is_suspect}));
    }
    return reply;
}

}  // namespace valkeyxx
