#include "features/exactly_once/once_script.hpp"

#include <charconv>
#include <utility>

#include "base/immortal.hpp"
#include "command_core/digest.hpp"
#include "command_core/library_calls.hpp"
#include "command_core/table.hpp"
#include "routing/retry/not_offered.hpp"

namespace valkeyxx::features {
namespace {

constexpr std::string_view clock_error = "ONCECLOCK ";

// cmsgpack stores cjson.null as nil, which ends an array in Lua. So tables are unpacked here.
// In MessagePack, 192 is nil; a map begins with 128 to 143, 222 or 223, and an array with 144 to 159, 220 or 221.
constexpr std::string_view reads_reply = R"(
local reply, after
local function read(at)
  local kind = string.byte(record, at + 1)
  if kind == 192 then return at + 1, cjson.null end
  local count, all = kind % 16, {}
  if kind >= 220 and kind < 224 then
    count, at = struct.unpack(kind % 2 == 0 and '>I2' or '>I4', record, at + 2)
    at = at - 1
  elseif kind >= 128 and kind < 160 then
    at = at + 1
  else
    return cmsgpack.unpack_one(record, at)
  end
  for i = 1, count do
    local key = i
    if kind < 144 or kind > 221 then at, key = read(at) end
    at, all[key] = read(at)
  end
  return at, all
end
if #record > 16 then after, reply = read(16) end
if after == #record - 1 then redis.setresp(3) end
)";

// Reads the clock and the records. Every call runs this, so it makes no function, and converts each number only once.
//
// - Servers before version 7 refuse writes after TIME, except with replicate_commands().
// - A script of the user stands before this text, checks_record and runs_users_script, and may end inside a long
//   string. So "]]" must occur in none of them.
constexpr std::string_view beginning = R"(
local redis, KEYS, ARGV = redis, KEYS, ARGV
if not redis.acl_check_cmd and redis.replicate_commands then redis.replicate_commands() end
local time, kept_for = redis.call('TIME'), ARGV[4] + 0
local ahead = ARGV[2] - time[1] * 1000
if ahead < 1000 or ahead > kept_for / 2 then
  ahead = ahead - time[2] / 1000
  if ahead < 0 or ahead > kept_for / 2 then return {err = string.format('ONCECLOCK %.0f', ARGV[2] - ahead)} end
end
if ARGV[3] == '1' then
  return {err = 'ONCEPROXY it has not run: the server may be a proxy that keeps its keys on different servers. ' ..
    'There, an exactly-once write must have one key, which the user may read and write'}
end
local number, record_key, last_key, form = ARGV[1], KEYS[#KEYS], #KEYS - 1, ARGV[5]
local in_order, mark = true
if #number > 16 then
  local others = math.floor(#number / 16) - 1
  last_key = last_key - others
  for i = 1, others do
    local wanted = string.sub(number, 16 * i + 1, 16 * i + 16)
    local found = string.sub(redis.call('GET', KEYS[last_key + i]) or '', 1, 16)
    if i == others and #number % 16 == 1 then
      mark = in_order and found < wanted and wanted
    elseif found ~= wanted then
      in_order = false
    end
  end
  number = string.sub(number, 1, 16)
end
local record = redis.call('GET', record_key)
local last = record and string.sub(record, 1, 16) or '0000000000000000'
)";

// The first attempt of a single write, for which the rest of the script would only make functions that it does not
// call. The condition excludes all that the rest does before a command. If the reply is not a plain one, or the record
// is refused, the rest goes on with `first_reply`.
constexpr std::string_view runs_usual_write = R"(
local protocol, has_run, first_reply = '2'
if form == '1' and last < number and in_order and last_key > 0 and ARGV[3] ~= '0' and ARGV[7] ~= 'EVAL' then
  local code = ARGV[6] + 0
  if code > 0 and code < 30000 and redis.acl_check_cmd and redis.acl_check_cmd('SET', record_key, '') then
    protocol = ARGV[3]
    if protocol == '3' then redis.setresp(3) end
    local reply = redis.pcall(unpack(ARGV, 7))
    local kind = type(reply)
    if (kind == 'number' and reply < 2^53 and reply > -2^53 or kind == 'string' or kind == 'table' and reply.ok) and
        not redis.pcall('SET', record_key, number .. cmsgpack.pack(reply), 'PX', ARGV[4]).err then
      return reply
    end
    has_run, first_reply = true, reply
  end
end
)";

// A server refuses writes with READONLY, NOREPLICAS, MISCONF and OOM only before the first write of a script. So if it
// refuses one, nothing has changed; and after one, it does not refuse the record.
//
// - Errors of servers before version 7 may lack a code, and end with a line end.
// - A repeated request is a write, too, so that WAIT after it covers the first one. A replica refuses that, and so
//   does not answer from a record that its new primary may lack.
// - Whoever repeats a named command may want to keep its record for a shorter time. It then lives as long as before.
//   Servers before version 7 cannot compare the times themselves (GT).
// - probe() writes the record without its reply. It tells whether the server takes writes, has memory, and lets the
//   user write the record. Servers before version 7 cannot be asked for that right.
// - A request that is out of order gets the server's refusal, if there is one. Otherwise each of many requests for one
//   key would only learn of it when all before it have failed.
// - On a full server, keep() first makes a write that needs no memory. After that, the server accepts the record.
constexpr std::string_view checks_record = R"(
local function leave_mark()
  if mark then redis.pcall('SET', KEYS[#KEYS - 1], mark, 'PX', ARGV[4]) end
end
local function error_in(reply, name)
  if type(reply) ~= 'table' or not reply.err then return nil end
  local text = string.gsub(reply.err, '^@user_script: %d+: %-?', '')
  text = string.gsub(text, '^ERR ACL failure in script: ', 'NOPERM ')
  text = string.gsub(text, '^The user executing the script ', 'NOPERM the user ')
  text = string.gsub(text, '^ERR Script attempted to access a slot being trimmed.*', 'TRYAGAIN Slot is being trimmed')
  if not redis.acl_check_cmd then
    text = string.match(text, '^.*%S') or text
    if not string.find(text, '^%u%u+ ') then text = 'ERR ' .. text end
  end
  if name and name ~= 'EVAL' and string.find(text, '^ERR Unknown .*command called from') then
    text = "ERR unknown command '" .. name .. "', with args beginning with: "
  end
  return text, string.match(text, '^%S*')
end
if last == number then
  local renewed
  if redis.acl_check_cmd then
    renewed = redis.pcall('PEXPIRE', record_key, ARGV[4], 'GT')
    if renewed == 0 then renewed = redis.pcall('SET', record_key, record, 'KEEPTTL') end
  else
    local left = redis.pcall('PTTL', record_key)
    renewed = redis.pcall('PEXPIRE', record_key, type(left) == 'number' and math.max(left, kept_for) or ARGV[4])
  end
  local why, code = error_in(renewed)
  if code == 'READONLY' then return {err = why} end
  leave_mark()
  READ_REPLY
  return {why and 2 or 1, reply}
end
if last > number then return {err = 'ERR a later request has used the record of this one'} end
if ARGV[3] == '0' then
  local why, code = error_in(redis.pcall('PEXPIRE', record_key, ARGV[4]))
  if code == 'READONLY' then return {err = why} end
  return {err = 'ONCEGONE it is not run again: it may have run, and a flush, a restart or a jump of the ' ..
    'server\'s clock has removed its record'}
end
local probed, refused, full
local function probe()
  probed = true
  local why, code = error_in(redis.pcall('SET', record_key, last, 'PX', ARGV[4]))
  if code == 'OOM' then full = why else refused = why end
end
if not in_order then
  probe()
  local needs_memory = (form == '1' or form == 'k') and math.floor(math.abs(ARGV[6]) / 10000) == 2
  return {err = refused or needs_memory and full or 'ONCEORDER an earlier request of the caller has not run'}
end
local function keep(value)
  local kept = redis.pcall('SET', record_key, value, 'PX', ARGV[4])
  if not kept.err then return nil end
  redis.pcall('PEXPIRE', record_key, ARGV[4])
  return error_in(redis.pcall('SET', record_key, value, 'PX', ARGV[4]))
end
if not redis.acl_check_cmd or not redis.acl_check_cmd('SET', record_key, '') then probe() end
)";

// - After a write, the server does not check its memory any more. So before a write that needs none, the script finds
//   out whether the server is full, and then refuses the later commands that need memory itself.
// - Lua's numbers have 53 bits: a larger counter is read again as a string. Without the right for HGET, the script
//   subtracts the rounded number from the field, and adds it again. Any other reply with such an integer becomes an
//   error.
// - While a slot moves, a server does not let a script use a key that is missing. If an earlier command of the same
//   request may have removed the key, or the server was not told the keys, the request waits until the slot has moved.
//   Two keys that never exist show that. With many keys, asking for those first is cheaper than comparing the keys.
// - No script can run EVAL. The only one that comes here calls the hash script, of which this one has a copy.
constexpr std::string_view runs_commands = R"(
local inexact = 'ERR the command has run, but its reply has an integer that the script for exactly-once writes would ' ..
  'round (2^53 or more): read it with a separate command'
local function has_rounded(all)
  for i = 1, #all do
    local each = all[i]
    local kind = type(each)
    if kind == 'number' and math.abs(each) >= 2^53 or kind == 'table' and has_rounded(each) then return true end
  end
end
local function exact(at, rounded)
  local name, key = string.lower(ARGV[at]), ARGV[at + 1]
  if name == 'incr' or name == 'incrby' or name == 'decr' or name == 'decrby' then
    local digits = redis.pcall('GET', key)
    return type(digits) == 'string' and digits or {err = inexact}
  end
  if name ~= 'hincrby' then return {err = inexact} end
  local field = ARGV[at + 2]
  if redis.acl_check_cmd and redis.acl_check_cmd('HGET', key, field) then return redis.call('HGET', key, field) end
  local sign, opposite = rounded < 0 and '-' or '', rounded < 0 and '' or '-'
  local digits = string.format('%.0f', math.min(math.abs(rounded), 9223372036854774784))
  local rest = redis.call('HINCRBY', key, field, opposite .. digits)
  redis.call('HINCRBY', key, field, sign .. digits)
  local low = tonumber(string.sub(digits, -9)) + (rounded < 0 and -rest or rest)
  return string.format('%s%.0f%09.0f', sign, tonumber(string.sub(digits, 1, -10)) + math.floor(low / 1e9), low % 1e9)
end
local several = form ~= '1' and form ~= 'k'
local at, all = several and 7 or 6, #ARGV
local unsure = last_key == 0
if several and (last_key < 16 or type(redis.pcall('EXISTS', record_key .. ':a', record_key .. ':b')) ~= 'number') then
  local used = {}
  for i = 1, last_key do
    unsure = used[KEYS[i]]
    if unsure then break end
    used[KEYS[i]] = true
  end
end
if unsure then
  local why = error_in(redis.pcall('EXISTS', record_key .. ':a', record_key .. ':b'))
  if why then
    local moving = string.find(why, 'non local key', 1, true) or string.find(why, 'undeclared keys', 1, true)
    return {err = moving and 'TRYAGAIN the slot is moving' or why}
  end
end
if form == 't' then
  if not redis.acl_check_cmd then return {err = 'ERR exactly-once transactions need Valkey, or Redis 7.0; if a second run does no harm, give the transaction repeatable(), and no exactly_once()'} end
  if not probed then probe() end
  if refused and string.sub(refused, 1, 7) == 'NOPERM ' then return {err = refused} end
  local from, nth = at, 1
  while from <= all do
    local code = math.abs(ARGV[from])
    local count = code % 10000
    local effect = code - count
    local why = effect ~= 10000 and refused or effect == 20000 and full
    local words = ARGV[from + 1] == 'EVAL' and {'HSET', ARGV[from + 4], '', ''} or {unpack(ARGV, from + 1, from + count)}
    local known, allowed = pcall(redis.acl_check_cmd, unpack(words))
    if not (known and allowed) then why = error_in(redis.pcall(unpack(words)), words[1]) end
    if why then return {3, why, nth} end
    from, nth = from + count + 1, nth + 1
  end
end
local replies, size, written = {}, 0, false
local run, unpack, type = redis.pcall, unpack, type
local last_code, wanted, count, effect
while at <= all do
  if ARGV[at] ~= last_code then
    last_code, wanted = ARGV[at], ARGV[3]
    local code = tonumber(last_code)
    if code < 0 then code, wanted = -code, '2' end
    count = code % 10000
    effect = code - count
  end
  if not probed and (effect == 30000 or effect == 0 and at + count < all) then probe() end
  local why = effect ~= 10000 and refused or effect == 20000 and full
  local reply
  if count == 0 then
    why, reply = nil, false
  elseif not why then
    if wanted ~= protocol then
      redis.setresp(tonumber(wanted))
      protocol = wanted
    end
    if has_run then
      reply = first_reply
    elseif ARGV[at + 1] == 'EVAL' then
      local KEYS, ARGV = {ARGV[at + 4]}, {unpack(ARGV, at + 5, at + count)}
      reply = select(2, xpcall(function() HASH_SCRIPT end, function(why) return type(why) == 'table' and why or {err = why} end))
    else
      reply = run(unpack(ARGV, at + 1, at + count))
    end
    local kind = type(reply)
    if kind == 'number' then
      if reply >= 2^53 or reply <= -2^53 then reply = exact(at + 1, reply) end
    elseif kind == 'table' and reply.err then
      local code
      why, code = error_in(reply, ARGV[at + 1])
      if code == 'OOM' then full, probed = why, true end
      if code == 'READONLY' or code == 'NOREPLICAS' or code == 'MISCONF' then refused = why end
    elseif kind == 'table' then
      if reply[1] ~= nil and has_rounded(reply) then reply = {err = inexact} end
    elseif kind == 'nil' then
      reply = false
    end
  end
  if why then
    reply = {err = why}
    if why == full and form ~= 'n' and not written then refused = why end
  elseif effect ~= 10000 and count > 0 then
    written = true
  end
  size = size + 1
  replies[size] = reply
  at = at + count + 1
end
if protocol ~= '2' then redis.setresp(2) end
if not several then
  replies = replies[1]
  if refused then return {err = refused} end
  if form == 'k' and not written and error_in(replies) then
    leave_mark()
    return replies
  end
end
local packed = cmsgpack.pack(replies)
if several and form ~= 't' and #packed > tonumber(ARGV[6]) then
  for i = 1, size do
    if #cmsgpack.pack(replies[i]) > tonumber(ARGV[6]) then replies[i] = {err = 'ONCESIZE left out'} end
  end
  packed = cmsgpack.pack(replies)
end
refused = refused or keep(number .. packed)
if not refused then
  leave_mark()
  return {0, replies}
end
if not several or form == 't' or string.sub(refused, 1, 9) == 'READONLY ' then return {err = refused} end
return {3, refused, replies}
)";

// - Nothing is written before the script runs, so that the server can kill it, and checks its memory as usual.
// - It may fail after it has changed something, so its errors are recorded. OOM is not, if the server also refuses the
//   record: then the script has written nothing.
// - It may have stopped replication, and chosen another database and RESP3. The reply of SET NX shows the protocol: nil
//   in RESP3, else false.
constexpr std::string_view runs_users_script = R"(
if form == 'p' and not probed then probe() end
if refused then return {err = refused} end
local keys, arguments = {}, {}
for i = 1, last_key do keys[i] = KEYS[i] end
for i = 7, #ARGV do arguments[i - 6] = ARGV[i] end
local ran, reply = xpcall(function() return program(keys, arguments) end, function(why) return why end)
if not ran then
  if type(reply) ~= 'table' then
    reply = {err = redis.acl_check_cmd and 'ERR ' .. tostring(reply) or error_in({err = tostring(reply)})}
  end
  reply = {err = type(reply.err) == 'string' and reply.err or 'ERR unknown error'}
end
redis.set_repl(redis.REPL_ALL)
if not redis.acl_check_cmd or redis.acl_check_cmd('SELECT', ARGV[6]) then redis.pcall('SELECT', ARGV[6]) end
if form == 's' and type(reply) == 'table' and type(reply.err) == 'string' and string.find(reply.err, 'OOM ') then
  probe()
  if full then return {3, full, reply} end
end
local value = number .. cmsgpack.pack(reply)
refused = keep(value)
if refused then return {3, refused, reply} end
if sets_protocol and redis.pcall('SET', record_key, '', 'NX') == nil then keep(value .. cmsgpack.pack(3)) end
leave_mark()
return {0, reply}
)";

// PEXPIRE comes first, so that a full server accepts SET.
constexpr std::string_view trims_record =
    "local key = KEYS[#KEYS] if string.sub(redis.call('GET', key) or '', 1, 16) ~= ARGV[1] then return 0 end "
    "redis.call('PEXPIRE', key, ARGV[2]) redis.call('SET', key, ARGV[1], 'PX', ARGV[2]) return 1";

bool mentions(std::string_view program, std::string_view word) noexcept {
    for (std::size_t at = 0; at + word.size() <= program.size(); ++at) {
        if (same_word(program.substr(at, word.size()), word)) return true;
    }
    return false;
}

std::string filled_in(std::string_view text, std::string_view placeholder, std::string_view part) {
    return std::string{text}.replace(text.find(placeholder), placeholder.size(), part);
}

std::string whole_beginning(std::string_view shortcut = {}) {
    return std::string{beginning}.append(shortcut).append(filled_in(checks_record, "READ_REPLY", reads_reply));
}

once_script with_digest(std::string text) {
    std::string digest = sha1_of(text);
    return {.text = std::move(text), .digest = std::move(digest)};
}

bool is_bare(reply_view result) noexcept {
    const value_kind kind = result.kind();
    return kind == value_kind::integer || kind == value_kind::bulk_string || kind == value_kind::simple_string;
}

}  // namespace

std::optional<once_status> status_of(reply_view result) noexcept {
    if (is_bare(result)) return once_status::ran;
    if (result.kind() != value_kind::array || result.empty()) return std::nullopt;
    const std::string_view digit = result[0].text();
    if (digit.size() != 1 || digit[0] < '0' || digit[0] > '3') return std::nullopt;
    const auto status = static_cast<once_status>(digit[0]);
    if (status == once_status::refused && result.size() < 2) return std::nullopt;
    return status;
}

reply_view reply_in(reply_view result) noexcept {
    if (is_bare(result)) return result;
    const std::size_t at = status_of(result) == once_status::refused ? 2 : 1;
    return at < result.size() ? result[at] : reply_view{};  // Lua cuts off a null at the end
}

const once_script& the_once_script() {
    static const base::immortal<once_script> script{
        with_digest(whole_beginning(runs_usual_write) + filled_in(runs_commands, "HASH_SCRIPT", hash_script_text()))};
    return *script;
}

// The program begins on the first line, so that errors name its own lines.
once_script once_script_with(std::string_view program) {
    std::string text = "local function program(KEYS, ARGV, ...) ";
    text.append(program).append("\nend local sets_protocol = ").append(mentions(program, "setresp") ? "true" : "false");
    once_script whole = with_digest(std::move(text.append(whole_beginning()).append(runs_users_script)));
    whole.may_publish = mentions(program, "publish");
    return whole;
}

// A record of 16 bytes has a number, but no reply yet.
std::string_view the_outcome_script() {
    static const base::immortal<std::string> text{std::string{
        "local record = redis.call('GET', KEYS[#KEYS]) if not record or #record <= 16 then return false end"}
                                                      .append(reads_reply)
                                                      .append("return {reply}")};
    return *text;
}

std::string_view the_trimming_script() noexcept {
    return trims_record;
}

bool is_refusal_of_script(std::string_view error) noexcept {
    return error.starts_with("ONCE") || error.starts_with("NOPERM ") ||
           error.starts_with("ERR ACL failure in script") || error.contains("The user executing the script");
}

bool is_without_scripts(std::string_view error) noexcept {
    constexpr auto none = std::string_view::npos;
    return error.find("unknown command") != none || error.find("Could not find scripting engine") != none;
}

bool is_order_error(std::string_view error) noexcept {
    return error.starts_with("ONCEORDER ");
}

bool is_record_refused(const error& why) {
    return !why.may_have_run() &&
           (routing::runs_no_scripts(why) || why.text().starts_with("ERR ACL failure in script"));
}

bool is_gone_error(std::string_view error) noexcept {
    return error.starts_with("ONCEGONE ");
}

bool is_proxy_error(std::string_view error) noexcept {
    return error.starts_with("ONCEPROXY ");
}

bool has_failed(reply_view own) noexcept {
    return own.is_error() && !is_size_error(own.text()) && !own.text().starts_with("ERR the command has run, ");
}

bool is_size_error(std::string_view error) noexcept {
    return error.starts_with("ONCESIZE ");
}

std::optional<std::chrono::milliseconds> read_clock_error(std::string_view error) noexcept {
    if (!error.starts_with(clock_error)) return std::nullopt;
    error.remove_prefix(clock_error.size());
    std::int64_t now = 0;
    const auto [end, problem] = std::from_chars(error.data(), error.data() + error.size(), now);
    // The greatest integer of Lua. Sums and differences of such times cannot overflow.
    constexpr std::int64_t latest = std::int64_t{1} << 53U;
    if (problem != std::errc{} || now < 0 || now > latest) return std::nullopt;
    return std::chrono::milliseconds{now};
}

}  // namespace valkeyxx::features
