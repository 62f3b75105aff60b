#include "patterns/consumer/group_commands.hpp"

#include <array>
#include <span>

#include "base/immortal.hpp"
#include "command_core/digest.hpp"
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
  local fields = entry[2]
  for i = 1, #fields do bytes_left = bytes_left - #fields[i] end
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
local function assign(id, owner, attempts)
  if #redis.call('XCLAIM', stream, group, owner, 0, id, 'RETRYCOUNT', attempts, 'JUSTID') == 0 then report_deleted(id) end
end
local function retry_after(pause, id, attempts) assign(id, 'valkeyxx:1:' .. pause .. ':retry', attempts) end
)lua";

// An ID up to `highest` may be that of another entry which this consumer has run, and which a failover has lost. Its
// first attempt is stored as 0 deliveries, so that acknowledge_lua cannot mistake it for that one, however late it
// runs.
constexpr auto take_lua = R"lua(
local count, check, highest = tonumber(ARGV[3]), ARGV[4] == '1', ARGV[8]
local taken, goes_on, met_suspect = {}, false, 0
local function has_room() return #taken < count and bytes_left > 0 end
local function is_above_highest(id)
  local a, b, c, d = string.match(id .. '-' .. highest, '(%d+)-(%d+)-(%d+)-(%d+)')
  if a == c then a, c = b, d end
  return #a > #c or (#a == #c and a > c)
end
local function take(entry)
  count_bytes(entry)
  taken[#taken + 1] = entry
end
local function claim(entry, attempt, is_suspect)
  assign(entry[1], me, attempt == 1 and not is_above_highest(entry[1]) and 0 or attempt)
  take({entry[1], entry[2], attempt, is_suspect and 1 or 0})
end

local function check_pending()
  local lease, max_attempts, takes_suspect = tonumber(ARGV[9]), tonumber(ARGV[10]), ARGV[11] == '1'
  local from_owner, from_id, held, looks_left = ARGV[12], ARGV[13], {}, 200
  for i = 14, #ARGV do held[ARGV[i]] = true end
  local function consider(id, attempt, has_paused)
    -- One death is rarely the fault of an entry, so a second attempt is only suspect if it is the last.
    local is_suspect = not has_paused and attempt > 1 and attempt >= math.min(3, max_attempts) and attempt <= max_attempts
    if is_suspect then met_suspect = 1 end
    if takes_suspect or not is_suspect then
      local entry = find_entry(id)
      if entry then
        takes_suspect = takes_suspect and not is_suspect
        claim(entry, attempt, is_suspect)
      else
        redis.call('XACK', stream, group, id)
        report_deleted(id)
      end
    end
  end
  -- Returns where to go on, unless it gets through.
  local function take_from(name, last)
    local has_paused = string.find(name, '^valkeyxx:1:%d+:retry$')
    local free_after = string.match(name, '^valkeyxx:1:(%d+):') or lease
    local step = 0
    while has_room() and looks_left > 0 do
      step = math.min(math.max(count - #taken, 2 * step), looks_left)
      local free = redis.call('XPENDING', stream, group, 'IDLE', free_after, last == '' and '-' or '(' .. last, '+', step, name)
      for _, one in ipairs(free) do
        if not has_room() then return {name, last} end
        last, looks_left = one[1], looks_left - 1
        if not held[last] then consider(last, math.max(one[4], has_paused and 0 or 1) + 1, has_paused) end
      end
      if #free < step then return false end
    end
    return {name, last}
  end

  local names = {}
  for _, list in ipairs(redis.call('XINFO', 'CONSUMERS', stream, group)) do
    local owner = by_name(list)
    if owner.name == me then
      -- An entry of this consumer that it does not hold was in a lost reply: its attempt has not begun.
      for _, one in ipairs(redis.call('XPENDING', stream, group, '-', '+', #ARGV + 200, me)) do
        if has_room() and not held[one[1]] then consider(one[1], math.max(one[4], 1)) end
      end
    elseif owner.pending > 0 then
      if owner.name >= from_owner then names[#names + 1] = owner.name end
    elseif owner.idle >= lease then
      redis.call('XGROUP', 'DELCONSUMER', stream, group, owner.name)
    end
  end
  if not has_room() then return {from_owner, from_id} end
  table.sort(names)
  for _, name in ipairs(names) do
    local position = take_from(name, name == from_owner and from_id or '')
    if position then return position end
  end
  return false
end

-- Whether a new group at the beginning of the stream would get no entry that the former group has delivered.
local function may_create()
  local delivered = ARGV[5]
  if delivered == '0-0' or redis.call('XLEN', stream) == 0 then return true end
  if redis.call('XRANGE', stream, '-', delivered, 'COUNT', 1)[1] then return false end
  -- The stream is new, unless that entry was only trimmed. Servers before version 7 do not tell.
  local info = by_name(redis.call('XINFO', 'STREAM', stream))
  return (info['entries-added'] or info.length) == info.length
end

local creates, state, last_id, read_id = ARGV[6] == '1', 0, '', nil
local function missing() return {{}, {}, '', false, 0, may_create() and 1 or 3} end
if (creates or check) and not find_group() then
  if not creates then return missing() end
  redis.call('XGROUP', 'CREATE', stream, group, '0', 'MKSTREAM')
end
if check then goes_on = check_pending() end
local is_known = false
while has_room() and not goes_on and last_id == '' do
  local step = math.min(count - #taken, math.max(ARGV[7], #taken + 1))
  local new = redis.pcall('XREADGROUP', 'GROUP', group, me, 'COUNT', step, 'STREAMS', stream, '>')
  if new and new.err then return find_group() and new or missing() end
  new = new and new[1][2] or {}
  for i = 1, #new do
    read_id = new[i][1]
    is_known = is_known or is_above_highest(read_id)
    if is_known then take(new[i]) else state = 2; claim(new[i], 1) end
  end
  if #new < step then last_id = read_id or find_group()['last-delivered-id'] end
end
return {taken, problems, last_id, goes_on, met_suspect, state}
)lua";
static_assert(group_state::missing == group_state{1} && group_state::gone_back == group_state{2} &&
              group_state::destroyed == group_state{3});

// Reads no entry. An error of XPENDING, such as for a missing group, is left to update_lua.
constexpr auto acknowledge_lua = R"lua(
local stream, group, me = KEYS[1], ARGV[1], ARGV[2]
local deliveries, done, others = {}, {}, {}
local function look(from, to, count)
  local pending = redis.pcall('XPENDING', stream, group, from, to, count, me)
  for i = 1, #pending do deliveries[pending[i][1]] = pending[i][4] end
end
look(ARGV[4], ARGV[#ARGV], #ARGV - 3)
for i = 4, #ARGV do
  local id = ARGV[i]
  if not deliveries[id] then look(id, id, 1) end
  if deliveries[id] == 1 then done[#done + 1] = id else others[#others + 1] = id end
end
if #done > 0 then
  redis.call('XACK', stream, group, unpack(done))
  if ARGV[3] == '1' then redis.call('XDEL', stream, unpack(done)) end
end
return others
)lua";

constexpr auto update_lua = R"lua(
local deletes, has_group = ARGV[3] == '1', find_group()
local function digest_of(entry)
  local parts = {}
  for i, text in ipairs(entry[2]) do parts[2 * i - 1], parts[2 * i] = #text .. ':', text end
  return redis.sha1hex(table.concat(parts))
end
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
  if not is_mine or math.max(pending[4], 1) ~= tonumber(attempt) then return end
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

// As in update_lua.
std::string digest_of(const job& entry) {
    std::string all;
    for (const auto& [name, text] : entry.fields) {
        for (const std::string* part : {&name, &text})
            all.append(std::to_string(part->size())).append(":").append(*part);
    }
    return sha1_of(all);
}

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

// A part of a reply that is not copied.
struct reply_part {
    reply_view view;
};

}  // namespace

group_commands::group_commands(std::string stream, std::string group, const consumer_options& options,
                               std::string_view token)
    : stream_{std::move(stream)},
      group_{std::move(group)},
      options_{options},
      name_{"valkeyxx:1:" + std::to_string(options.lease.count()) + ':' + options.label + ':' + std::string{token}} {}

command<value> group_commands::call(const script& code, const std::vector<std::string>& arguments,
                                    bool with_dead_letters) const {
    const std::string dead = with_dead_letters ? dead_letter_stream(stream_) : "";
    const std::array<std::string_view, 2> keys{stream_, dead};
    std::vector<std::string_view> all;
    all.reserve(2 + arguments.size());
    all.insert(all.end(), {group_, name_});
    all.insert(all.end(), arguments.begin(), arguments.end());
    return for_pattern(code.call(std::span<const std::string_view>{keys.data(), with_dead_letters ? 2U : 1U}, all))
        .within(options_.timeout);
}

command<take_reply> group_commands::take(const take_request& wanted, bool one_suspect, const held_jobs& held) const {
    static const base::immortal<script> code{std::string{shared_lua} + take_lua};
    std::vector<std::string> arguments{
        std::to_string(wanted.count),     wanted.check ? "1" : "0",          wanted.delivered_id,
        wanted.creates_group ? "1" : "0", std::to_string(wanted.first_step), wanted.highest_id};
    if (wanted.check) {
        const auto& [owner, id] = wanted.from;
        arguments.insert(arguments.end(), {std::to_string(options_.lease.count()),
                                           std::to_string(options_.max_attempts), one_suspect ? "1" : "0", owner, id});
        for (const auto& one : held) arguments.push_back(one->entry.id);
    }
    return call(*code, arguments).as<take_reply>();
}

command<void> group_commands::await_entry(const std::string& after_id, std::chrono::milliseconds time) const {
    return commands::xread(stream_, after_id, {.count = 1, .block = time})
        .read(read_from::primary)
        .within(time + options_.timeout)
        .as<void>();
}

command<std::vector<std::string>> group_commands::acknowledge(const held_jobs& jobs) const {
    static const base::immortal<script> code{acknowledge_lua};
    std::vector<std::string> arguments{options_.delete_finished ? "1" : "0"};
    arguments.reserve(1 + jobs.size());
    for (const auto& one : jobs) arguments.push_back(one->entry.id);
    return call(*code, arguments).repeatable().as<std::vector<std::string>>();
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
                         {action_for(one->state), one->entry.id, one->has_outcome() ? digest_of(one->entry) : "",
                          std::to_string(one->entry.attempt), std::to_string(pause.count()), one->reason});
    }
    return call(*code, arguments, has_dead).repeatable().as<entry_problems>();
}

command<entry_problems> group_commands::leave() const {
    static const base::immortal<script> code{std::string{shared_lua} + leave_lua};
    return call(*code, {}).repeatable().as<entry_problems>();
}

command<lag_reply> group_commands::lag() const {
    static const base::immortal<script> code{std::string{shared_lua} + lag_lua};
    return call(*code, {}).repeatable().confirmed_by(0).as<lag_reply>();  // it only reads
}

command<std::int64_t> group_commands::count_dead() const {
    return commands::xlen(dead_letter_stream(stream_)).read(read_from::primary).within(options_.timeout);
}

}  // namespace valkeyxx::patterns::consuming

namespace valkeyxx {

template <>
struct reply_to<patterns::consuming::reply_part> {
    static result<patterns::consuming::reply_part> from(reply_view v) { return patterns::consuming::reply_part{v}; }
};

result<patterns::consuming::take_reply> reply_to<patterns::consuming::take_reply>::from(reply_view v) {
    using namespace patterns::consuming;
    using fields = decltype(job::fields);
    using position = std::optional<check_position>;
    auto parts = decode<std::tuple<reply_part, entry_problems, std::string, position, bool, int>>(v);
    if (!parts) return parts.error();
    auto& [entries, problems, last_id, goes_on, met_suspect, group] = *parts;
    take_reply reply{
        {}, std::move(problems), std::move(last_id), std::move(goes_on), met_suspect, static_cast<group_state>(group)};
    reply.taken.reserve(entries.view.size());
    for (const reply_view entry : entries.view) {
        held_job& one = *reply.taken.emplace_back(std::make_shared<held_job>());
        one.is_known_by_id = entry.size() == 2;  // as XREADGROUP has returned it
        if (one.is_known_by_id) {
            auto read = decode<std::tuple<std::string, fields>>(entry);
            if (!read) return read.error();
            std::tie(one.entry.id, one.entry.fields) = *std::move(read);
        } else {
            auto claimed = decode<std::tuple<std::string, fields, std::int64_t, bool>>(entry);
            if (!claimed) return claimed.error();
            std::tie(one.entry.id, one.entry.fields, one.entry.attempt, one.is_suspect) = *std::move(claimed);
        }
    }
    return reply;
}

}  // namespace valkeyxx
