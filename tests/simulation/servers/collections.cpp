#include "servers/collections.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "servers/replies.hpp"
#include "servers/server_commands.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::collections {
namespace {

using item_list = std::vector<std::string>;

item_list items_of(call& c) {
    executed(c, 0);
    const std::string& text = c.n.read(c.keys[0]);
    item_list all;
    for (std::size_t at = 0, end = 0; (end = text.find(';', at)) != std::string::npos; at = end + 1)
        all.push_back(text.substr(at, end - at));
    return all;
}

void write_items(call& c, const item_list& all) {
    std::string text;
    for (const std::string& item : all) text.append(item).append(";");
    c.n.write(c.keys[0], std::move(text));
}

// A command that finds nothing to remove passes nothing on to the replicas.
template <class Test>
void remove_items(call& c, Test is_meant) {
    item_list all = items_of(c);
    const auto removed = std::erase_if(all, is_meant);
    if (removed != 0) write_items(c, all);
    reply::integer(c.out, static_cast<std::int64_t>(removed));
}

}  // namespace

void pop_first(call& c) {
    item_list all = items_of(c);
    if (all.empty()) return reply::null(c.out, c.s.protocol);
    reply::bulk(c.out, all.front());
    all.erase(all.begin());
    write_items(c, all);
}

void all_elements(call& c) {
    const item_list all = items_of(c);
    reply::array(c.out, all.size());
    for (const std::string& item : all) reply::bulk(c.out, item);
}

void add_member(call& c) {
    item_list all = items_of(c);
    const bool is_new = std::ranges::find(all, c.word(2)) == all.end();
    all.emplace_back(c.word(2));
    if (is_new) write_items(c, all);
    reply::integer(c.out, is_new ? 1 : 0);
}

void remove_member(call& c) {
    remove_items(c, [&c](const std::string& item) { return item == c.word(2); });
}

void all_members(call& c) {
    const item_list all = items_of(c);
    reply::set(c.out, all.size(), c.s.protocol);
    for (const std::string& item : all) reply::bulk(c.out, item);
}

void set_field(call& c) {
    item_list all = items_of(c);
    const std::string prefix = std::string{c.word(2)} + '=';
    auto field = std::ranges::find_if(all, [&](const std::string& item) { return item.starts_with(prefix); });
    const bool is_new = field == all.end();
    if (c.word(0) == "HSETNX" && !is_new) return reply::integer(c.out, 0);
    if (is_new) field = all.insert(field, prefix + '0');
    if (c.word(0) == "HINCRBY") {
        const std::int64_t sum = std::stoll(field->substr(prefix.size())) + std::stoll(std::string{c.word(3)});
        *field = prefix + std::to_string(sum);
        reply::integer(c.out, sum);
    } else {
        *field = prefix + std::string{c.word(3)};
        reply::integer(c.out, is_new ? 1 : 0);
    }
    write_items(c, all);
}

void remove_field(call& c) {
    remove_items(c,
                 [prefix = std::string{c.word(2)} + '='](const std::string& item) { return item.starts_with(prefix); });
}

void all_fields(call& c) {
    const item_list all = items_of(c);
    reply::map(c.out, all.size(), c.s.protocol);
    for (const std::string_view item : all) {
        reply::bulk(c.out, item.substr(0, item.find('=')));
        reply::bulk(c.out, item.substr(item.find('=') + 1));
    }
}

}  // namespace valkeyxx::simulation::collections
