#include "routing/exactly_once/once_script.hpp"

#include <charconv>

#include "base/immortal.hpp"
#include "command/digest.hpp"

namespace valkeyxx::routing {
namespace {

constexpr std::string_view clock_error = "ONCECLOCK ";

// - Servers before version 7 refuse writes after TIME, except with replicate_commands().
// - The first request sets the record before its commands run. So a user who may not write it learns that before
//   anything has changed. Without memory for the record, commands that free memory run all the same. Later requests
//   set it again if the user has lost the right, or if a server before version 7 cannot tell.
// - A repeated request is a write, too, so that WAIT after it covers the first one.
// - Whoever repeats a named command may want to keep its record for a shorter time. It then lives as long as before.
//   Servers before version 7 cannot compare the times themselves (GT).
// - A command that fails alone has changed nothing, so there is nothing to remember.
// - A server refuses writes with READONLY, NOREPLICAS, MISCONF and OOM only before the first write of a script. So
//   nothing has changed, and all commands can be sent again.
// - A script of the user may fail after it has changed something. So its errors are recorded, and the record is written
//   before it runs in any case.
// - With RESP3, Lua cannot represent a null inside an array. Its numbers have 53 bits: a larger counter is read
//   again as a string.
// - While a slot moves, a server does not let a script use a key that is missing. If an earlier command of the same
//   request may have removed the key, all of them wait until the slot has moved. Two keys that never exist show that.
constexpr std::string_view commands_script = R"(
if redis.replicate_commands then redis.replicate_commands() end
local latest, kept_for = tonumber(ARGV[2]), tonumber(ARGV[4])
local time = redis.call('TIME')
local now = time[1] * 1000 + time[2] / 1000
if now > latest or latest > now + kept_for / 2 then
  return {err = string.format('ONCECLOCK %.0f', now)}
end
local number, first_key = ARGV[1], 2
local after = #number > 16 and string.sub(number, 17)
if after then number, first_key = string.sub(number, 1, 16), 3 end
local record = redis.call('GET', KEYS[1])
if record then
  local last = string.sub(record, 1, 16)
  if last == number then
    local renewed
    if redis.acl_check_cmd then
      renewed = redis.pcall('PEXPIRE', KEYS[1], ARGV[4], 'GT')
      if renewed == 0 then renewed = redis.pcall('SET', KEYS[1], record, 'KEEPTTL') end
    else
      local left = redis.pcall('PTTL', KEYS[1])
      renewed = redis.pcall('PEXPIRE', KEYS[1], type(left) == 'number' and math.max(left, kept_for) or ARGV[4])
    end
    local refused = type(renewed) == 'table' and renewed.err
    return {refused and 2 or 1, cmsgpack.unpack(string.sub(record, 17))}
  end
  if last > number then return {err = 'ERR a later request has used the record of this one'} end
end
if after and string.sub(redis.call('GET', KEYS[2]) or '0000000000000000', 1, 16) < after then
  return {err = 'ONCEORDER an earlier request of the caller has not run'}
end
local may_record = redis.acl_check_cmd and redis.acl_check_cmd('SET', KEYS[1], '', 'PX', ARGV[4])
if not record or ARGV[5] == 's' or not may_record then
  local made = redis.pcall('SET', KEYS[1], record or '0000000000000000', 'PX', ARGV[4])
  if made.err and string.sub(made.err, 1, 4) ~= 'OOM ' then return {err = made.err} end
end
local protocol = '2'
local counters = {incr = 'GET', incrby = 'GET', decr = 'GET', decrby = 'GET', hincrby = 'HGET'}
local function run(at, count)
  local wanted = ARGV[3]
  if count < 0 then wanted, count = '2', -count end
  if wanted ~= protocol then
    redis.setresp(tonumber(wanted))
    protocol = wanted
  end
  local reply = redis.pcall(unpack(ARGV, at, at + count - 1))
  local kind = type(reply)
  if kind == 'nil' then return false end
  if kind == 'table' and reply.err then return {err = reply.err} end
  if kind == 'number' and (reply > 9007199254740991 or reply < -9007199254740991) then
    local read = counters[string.lower(ARGV[at])]
    local exact
    if read == 'GET' then exact = redis.pcall('GET', ARGV[at + 1]) end
    if read == 'HGET' then exact = redis.pcall('HGET', ARGV[at + 1], ARGV[at + 2]) end
    if type(exact) == 'string' then return exact end
  end
  return reply
end
local replies
if ARGV[5] == '1' then
  replies = run(7, tonumber(ARGV[6]))
  if type(replies) == 'table' and replies.err then return replies end
elseif ARGV[5] == 's' then
  local keys, arguments = {}, {}
  for i = first_key, #KEYS do keys[#keys + 1] = KEYS[i] end
  for i = 6, #ARGV do arguments[i - 5] = ARGV[i] end
  local ran, result = pcall(program, keys, arguments)
  if ran then
    replies = result
  else
    local reason = type(result) == 'table' and result.err or tostring(result)
    if not string.find(reason, '^%u+ ') then reason = 'ERR ' .. reason end
    replies = {err = reason}
  end
  if replies == nil then replies = false end
else
  local used = {}
  for i = first_key, #KEYS do
    if used[KEYS[i]] then
      local found = redis.pcall('EXISTS', KEYS[1] .. ':a', KEYS[1] .. ':b')
      if type(found) == 'table' then
        if string.find(found.err, 'non local key', 1, true) or string.find(found.err, 'undeclared keys', 1, true) then
          return {err = 'TRYAGAIN the slot is moving'}
        end
        return {err = found.err}
      end
      break
    end
    used[KEYS[i]] = true
  end
  local refusals = {READONLY = true, NOREPLICAS = true, MISCONF = true, OOM = ARGV[5] ~= 'n'}
  local at, all = 6, #ARGV
  if ARGV[5] == 't' then
    if not redis.acl_check_cmd then return {err = 'ERR the server is too old for exactly-once transactions'} end
    while at <= all do
      local last = at + math.abs(ARGV[at])
      if not redis.acl_check_cmd(unpack(ARGV, at + 1, last)) then
        return {err = 'NOPERM the user may not run ' .. ARGV[at + 1] .. ' with these keys'}
      end
      at = last + 1
    end
    at = 6
  end
  replies = {}
  while at <= all do
    local count = tonumber(ARGV[at])
    local reply = run(at + 1, count)
    if type(reply) == 'table' and reply.err and refusals[string.match(reply.err, '^%S*')] then return reply end
    replies[#replies + 1] = reply
    at = at + 1 + math.abs(count)
  end
end
if protocol ~= '2' then redis.setresp(2) end
redis.pcall('SET', KEYS[1], number .. cmsgpack.pack(replies), 'PX', ARGV[4])
return {0, replies}
)";

}  // namespace

const once_script& the_once_script() {
    static const base::immortal<once_script> script{
        once_script{.text = std::string{commands_script}, .digest = sha1_of(commands_script)}};
    return *script;
}

once_script once_script_with(std::string_view program) {
    once_script whole;
    whole.text.append("local function program(KEYS, ARGV)\n").append(program).append("\nend").append(commands_script);
    whole.digest = sha1_of(whole.text);
    return whole;
}

bool is_order_error(std::string_view error) noexcept {
    return error.starts_with("ONCEORDER ");
}

std::optional<std::chrono::milliseconds> read_clock_error(std::string_view error) noexcept {
    if (!error.starts_with(clock_error)) return std::nullopt;
    error.remove_prefix(clock_error.size());
    std::int64_t now = 0;
    const auto [end, problem] = std::from_chars(error.data(), error.data() + error.size(), now);
    if (problem != std::errc{}) return std::nullopt;
    return std::chrono::milliseconds{now};
}

}  // namespace valkeyxx::routing
