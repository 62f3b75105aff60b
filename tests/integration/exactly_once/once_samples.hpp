// Data, and commands for it, with which a client that runs commands exactly once is compared with one that does not.
#pragma once

#include <array>
#include <string_view>

namespace valkeyxx::testing::once_samples {

/// A script that replaces the data of the server.
inline constexpr std::string_view fill = R"(
local function run(line)
  local words = {}
  for word in string.gmatch(line, '%S+') do words[#words + 1] = word end
  redis.call(unpack(words))
end
redis.call('SELECT', 1) run('FLUSHDB') redis.call('SELECT', 0)
for _, key in ipairs(redis.call('KEYS', '[^v]*')) do redis.call('DEL', key) end
run('MSET text hello other yellow number 7 real 10.5 large 9007199254740992 most 9223372036854775806')
run('SET least -9223372036854775807')
run('SET brief x PXAT 9007199254740991')
redis.call('SET', 'binary', '\0\r\n\255')
run('RPUSH list 3 1 2 1')
run('HSET hash z 1 a text m 2.5 large 9007199254740992 most 9223372036854775806 least -9223372036854775807')
run('SADD set 1 2 3') run('SADD set2 3 4') run('SADD single only')
run('ZADD zset -inf low 0.1 a 1 b 1.7976931348623157e308 c 9007199254740993 d 5e-324 e inf high')
run('ZADD zset2 0 a 0 b 0 x')
run('GEOADD geo 13.361389 38.115556 Palermo 15.087269 37.502669 Catania')
run('PFADD hll a b c')
run('XADD stream 1-1 f v') run('XADD stream 2-1 z 1 a 2') run('XADD stream 3-1 f w')
run('XGROUP CREATE stream group 0') run('XREADGROUP GROUP group reader COUNT 2 STREAMS stream >')
run('XDEL stream 1-1')
)";

/// A script that returns the data of the server, without records. Lifetimes are rounded to hours.
inline constexpr std::string_view dump = R"(
local reads = {string = {'GET'}, list = {'LRANGE', 0, -1}, hash = {'HGETALL'}, set = {'SORT', 'ALPHA'},
               zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'}}
local all = {}
for database = 0, 1 do
  redis.call('SELECT', database)
  local keys = redis.call('KEYS', '[^v]*')
  table.sort(keys)
  for _, key in ipairs(keys) do
    local kind, life = redis.call('TYPE', key).ok, redis.call('TTL', key)
    if life > 1e8 then life = math.floor((life + redis.call('TIME')[1]) / 1e8 + 0.5) end
    all[#all + 1] = {database, key, life < 0 and life or math.floor(life / 3600 + 0.5),
                     redis.call(reads[kind][1], key, unpack(reads[kind], 2))}
    if kind == 'stream' then
      all[#all + 1] = {redis.call('XINFO', 'GROUPS', key), redis.pcall('XPENDING', key, 'group')}
    end
  end
end
return all
)";

// clang-format off
/// Words are separated by spaces, and `""` is an empty one. A key with `@` is also replaced by a missing one, and by
/// one of another type.
inline constexpr auto writes = std::to_array<std::string_view>({
    // Strings
    "APPEND @text \"\"", "APPEND @binary \r\n", "DECR @least", "DECRBY @least 2", "DECRBY @large -1",
    "DECRBY @number -9223372036854775808", "INCR @number", "INCR @large", "INCR @most", "INCR text", "INCRBY most 2",
    "INCRBY @number -9007199254741000", "INCRBY number 9007199254740984", "INCRBY number 1.5", "INCRBYFLOAT @real 0.1",
    "INCRBYFLOAT real inf", "INCRBYFLOAT large 1", "GETDEL @binary", "GETDEL large", "GETEX @text EX 7200",
    "GETEX @brief PERSIST", "GETSET @binary \"\"", "SET @text new", "SET @text new NX", "SET @text new XX GET",
    "SET @text new EX 0", "SET @text new EX 60", "SET brief y KEEPTTL GET", "SETEX @text 7200 new",
    "PSETEX @text 60000 new", "SETNX @text new", "SETRANGE @text 7 x", "SETRANGE text 536870912 x",
    "MSET @text 1 new 2", "MSET text 1 new", "MSETNX @text 1 new 2", "MSETEX 2 @text 1 new 2 NX EX 7200",
    "DELIFEQ @text hello", "INCR", "SET text new IFEQ hello",
    // Bits
    "SETBIT @text 7 1", "SETBIT text -1 1", "BITOP XOR new @text other", "BITOP NOT new text other",
    "BITFIELD @text SET i64 0 9007199254740993 GET i64 0 OVERFLOW FAIL INCRBY u2 0 100", "PFADD @hll d", "PFADD text d",
    "PFMERGE new @hll", "PFDEBUG TODENSE @hll",
    // Keys
    "DEL @text", "DEL @text list text", "UNLINK @list hash", "COPY @hash new", "COPY @hash hash DB 1",
    "COPY text other", "MOVE @text 1", "MOVE text 0", "RENAME @list new", "RENAMENX @list text", "EXPIRE @text 7200",
    "EXPIRE @text 7200 NX", "EXPIRE @text -1", "EXPIRE text 9223372036854775807", "EXPIREAT @text 4000000000 GT",
    "PEXPIRE @text 60000", "PEXPIREAT @text 4000000000000 LT", "PERSIST @brief", "RESTORE @text 0 x",
    "RESTORE-ASKING @text 0 x REPLACE", "MIGRATE 127.0.0.1 $port missing 0 100", "SORT @list DESC STORE new",
    "SORT @list BY nosort GET # GET no*", "SORT zset",
    // Lists
    "LINSERT @list BEFORE 2 x", "LINSERT list AFTER none x", "LMOVE @list new LEFT RIGHT", "LMOVE list text LEFT LEFT",
    "LMPOP 2 missing @list RIGHT COUNT 2", "LPOP @list", "LPOP @list 0", "LPOP @list 9", "LPOP list -1", "RPOP @list 2",
    "LPUSH @list \"\" x", "LPUSHX @list x", "RPUSH @list \r\n", "RPUSHX @list x", "LREM @list -1 1", "LSET @list 0 x",
    "LSET list 9 x", "LTRIM @list 1 2", "RPOPLPUSH @list list", "BLMOVE list new LEFT LEFT 1", "BLMPOP 1 1 list LEFT",
    "BLPOP list 1", "BRPOP list 1", "BRPOPLPUSH list new 1",
    // Hashes
    "HDEL @hash a none", "HINCRBY @hash z -3", "HINCRBY hash large 1", "HINCRBY hash most 1", "HINCRBY hash most 2",
    "HINCRBY hash least -1", "HINCRBY hash a 1", "HINCRBYFLOAT @hash m 1e17", "HMSET @hash f v",
    "HSET @hash a 1 f \"\"", "HSET hash a 1 f", "HSETNX @hash a 1", "HEXPIRE @hash 7200 FIELDS 2 a none",
    "HEXPIREAT @hash 1 FIELDS 1 a", "HPEXPIRE @hash 0 NX FIELDS 1 a", "HPEXPIREAT @hash 1 FIELDS 2 none z",
    "HPERSIST @hash FIELDS 2 a none", "HGETDEL @hash FIELDS 3 none a none", "HGETEX @hash PERSIST FIELDS 3 a none m",
    "HSETEX @hash FNX EX 7200 FIELDS 1 f v",
    // Sets
    "SADD @set 3 x", "SREM @set 1 9", "SMOVE @set set2 1", "SPOP @single", "SPOP @single 5", "SPOP @set 0",
    "SDIFFSTORE new @set set2", "SINTERSTORE new @set set2", "SUNIONSTORE set @set set2",
    // Sorted sets
    "ZADD @zset CH 2 a 3 new", "ZADD @zset INCR 0.2 a", "ZADD @zset XX INCR 1 none", "ZADD zset nan a",
    "ZINCRBY @zset inf a", "ZINCRBY zset inf low", "ZINCRBY zset 1e17 b", "ZINCRBY zset 0 e", "ZINCRBY zset -2 b",
    "ZPOPMIN @zset", "ZPOPMIN @zset 9", "ZPOPMAX @zset 1", "ZPOPMAX zset 0", "ZMPOP 2 missing @zset MAX COUNT 3",
    "ZREM @zset a none", "ZREMRANGEBYLEX @zset2 - [b", "ZREMRANGEBYRANK @zset 0 1", "ZREMRANGEBYSCORE @zset (0 +inf",
    "ZRANGESTORE new @zset 0 2", "ZDIFFSTORE new 2 @zset zset2", "ZINTERSTORE new 2 @zset zset2 WEIGHTS 0.1 2",
    "ZUNIONSTORE new 2 @zset set AGGREGATE MAX", "BZMPOP 1 1 zset MIN", "BZPOPMAX zset 1", "BZPOPMIN zset 1",
    // Places
    "GEOADD @geo CH 0 0 Zero", "GEOADD geo 200 0 Nowhere",
    "GEORADIUS @geo 15 37 200 km WITHCOORD WITHDIST WITHHASH ASC", "GEORADIUS @geo 15 37 200 km WITHDIST ASC",
    "GEORADIUS @geo 15 37 200 km STOREDIST new", "GEORADIUSBYMEMBER @geo Palermo 200 km WITHCOORD ASC",
    "GEORADIUSBYMEMBER geo none 1 km STORE new", "GEOSEARCHSTORE new @geo FROMLONLAT 15 37 BYBOX 400 400 km",
    // Streams
    "XADD @stream 9-* f \"\"", "XADD @stream NOMKSTREAM 18446744073709551615-1 f v", "XADD stream 1-1 f v",
    "XACK @stream group 1-1 9-9", "XDEL @stream 2-1", "XTRIM @stream MAXLEN 1", "XSETID @stream 9-9",
    "XAUTOCLAIM @stream group taker 0 0", "XAUTOCLAIM stream group taker 0 0 JUSTID",
    "XCLAIM @stream group taker 0 1-1 2-1", "XGROUP CREATE @stream second $", "XGROUP CREATE stream group $",
    "XGROUP CREATECONSUMER @stream group taker", "XGROUP DELCONSUMER @stream group reader",
    "XGROUP DESTROY @stream group", "XGROUP SETID @stream group 0", "XREADGROUP GROUP group reader STREAMS @stream >",
    "XREADGROUP GROUP group reader STREAMS @stream 0", "XREADGROUP GROUP group taker STREAMS stream stream > >",
    "XREADGROUP GROUP group taker STREAMS stream 0", "SPUBLISH channel x",
});

/// These have records only beside a write.
inline constexpr auto reads = std::to_array<std::string_view>({
    "BITCOUNT @text", "BITFIELD_RO text GET i64 0", "BITPOS @text 0", "DUMP @list", "EXISTS @text list",
    "EXPIRETIME @brief", "PEXPIRETIME @brief", "GEODIST @geo Palermo Catania", "GEOHASH @geo none Palermo none",
    "GEOPOS @geo none Palermo none", "GEORADIUS_RO @geo 15 37 200 km WITHCOORD ASC",
    "GEORADIUSBYMEMBER_RO @geo Palermo 200 km WITHHASH ASC",
    "GEOSEARCH @geo FROMMEMBER Palermo BYRADIUS 200 km ASC WITHCOORD WITHDIST", "GET @binary", "GETRANGE @text 1 -2",
    "HEXISTS @hash a", "HGET @hash none", "HGETALL @hash", "HKEYS @hash", "HMGET @hash none a none",
    "HTTL @hash FIELDS 1 a", "HRANDFIELD @hash 9 WITHVALUES", "HSCAN @hash 0", "HVALS @hash", "LCS @text other",
    "LCS @text other IDX WITHMATCHLEN", "LCS @text other LEN", "LINDEX @list 9", "LPOS @list 1 COUNT 0",
    "LPOS @list none", "LRANGE @list 0 -1", "MGET missing @text missing", "OBJECT ENCODING @list", "PFCOUNT @hll",
    "SDIFF @set set2", "SINTER @set set2", "SISMEMBER @set 1", "SMEMBERS @set", "SMISMEMBER @set 1 9",
    "SORT_RO @list GET no* GET #", "SRANDMEMBER @single", "SRANDMEMBER @single 2", "SSCAN @set 0", "SUNION @set set2",
    "TTL @text", "TYPE @stream", "XINFO GROUPS @stream", "XINFO STREAM @stream", "XPENDING @stream group",
    "XRANGE @stream - +", "XREVRANGE @stream + - COUNT 0", "XREAD STREAMS @stream 0", "XREAD STREAMS @stream $",
    "ZDIFF 2 @zset zset2 WITHSCORES", "ZINTER 2 @zset zset2 WITHSCORES", "ZMSCORE @zset none a c high none",
    "ZRANDMEMBER @zset2 9 WITHSCORES", "ZRANGE @zset 0 -1 WITHSCORES", "ZRANK @zset a WITHSCORE",
    "ZRANK @zset none WITHSCORE", "ZSCAN @zset 0", "ZSCORE @zset e", "ZSCORE @zset none",
});
// clang-format on

/// They get the key `number` and the argument `x`.
inline constexpr auto scripts = std::to_array<std::string_view>({
    "return redis.call('INCR', KEYS[1])",
    "redis.call('INCR', KEYS[1])",
    "return {#KEYS, #ARGV, KEYS[1], ARGV[1], select('#', ...)}",
    "return {1, 2.9, 'a', true, false, {}, {ok = 'fine'}, {err = 'WRONG inside'}, nil, 'cut off'}",
    "return true",
    "return false",
    "return -9007199254740992",
    "return redis.status_reply('fine')",
    "return {double = 0.1}",
    "return {map = {a = {set = {b = true}}}}",
    "return {big_number = '123456789012345678901234567890'}",
    "return {verbatim_string = {format = 'txt', string = 'a\\r\\nb'}}",
    "return redis.call('MGET', 'missing', KEYS[1], 'missing')",
    "redis.setresp(3) return redis.call('GETDEL', 'missing')",
    "redis.setresp(3) return {true, false, redis.call('ZINCRBY', 'zset', 0.2, 'a')}",
    "redis.setresp(3) return false",
    "redis.call('SELECT', 1) return redis.call('INCR', KEYS[1])",
    "redis.call('INCR', KEYS[1]) return redis.error_reply('QUOTA used up')",
    "redis.call('INCR', KEYS[1]) return redis.error_reply('TRYAGAIN later')",
    "redis.call('INCR', KEYS[1]) return {err = 'NOPERM not with this key'}",
    "redis.call('INCR', KEYS[1]) return {err = 'ONCECLOCK 5'}",
    "redis.call('INCR', KEYS[1]) return redis.call('LPUSH', KEYS[1], 'x')",
    "return redis.pcall('LPUSH', KEYS[1], 'x')",
    "redis.call('INCR', KEYS[1]) error('broken')",
    "redis.call('INCR', KEYS[1]) error({err = 'QUOTA used up'})",
    "return undefined",
    "return record",
    "return 1 -- a comment at the end",
    "return ) 1",
});

}  // namespace valkeyxx::testing::once_samples
