// Lists, sets and hashes at a simulated node. Each is kept as text, with a semicolon after each item. An item of a hash
// is "field=value". The commands take one element, member or field.
#pragma once

namespace valkeyxx::simulation {

struct call;

namespace collections {

/// LPOP.
void pop_first(call& c);
/// LRANGE from 0 to -1.
void all_elements(call& c);

/// SADD, SREM and SMEMBERS.
void add_member(call& c);
void remove_member(call& c);
void all_members(call& c);

/// HSET, HSETNX and HINCRBY.
void set_field(call& c);
/// HDEL and HGETALL.
void remove_field(call& c);
void all_fields(call& c);

}  // namespace collections
}  // namespace valkeyxx::simulation
