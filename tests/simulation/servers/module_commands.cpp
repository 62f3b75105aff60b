#include "servers/module_commands.hpp"

#include <initializer_list>

#include "servers/replies.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::module_commands {
namespace {

const known_command* find_in_module(std::string_view name) {
    const known_command* const found = find_command(name);
    return found != nullptr && found->name.starts_with("SIM.") ? found : nullptr;
}

void write_flags(call& c, std::initializer_list<const char*> flags) {
    reply::set(c.out, flags.size(), c.s.protocol);
    for (const char* flag : flags) reply::simple(c.out, flag);
}

// One of the two steps of a search for keys.
void write_search(call& c, const char* step, const char* type,
                  std::initializer_list<std::pair<const char*, int>> numbers) {
    reply::bulk(c.out, step);
    reply::map(c.out, 2, c.s.protocol);
    for (const char* text : {"type", type, "spec"}) reply::bulk(c.out, text);
    reply::map(c.out, numbers.size(), c.s.protocol);
    for (const auto& [name, number] : numbers) {
        reply::bulk(c.out, name);
        reply::integer(c.out, number);
    }
}

void write_description(call& c, const known_command& k) {
    const bool movable = k.name == "SIM.MOVABLE";
    reply::array(c.out, 10);
    reply::bulk(c.out, movable ? "sim.movable" : "sim.append");
    reply::integer(c.out, -1);  // any number of words
    if (movable) {
        write_flags(c, {"write", "denyoom", "module", "movablekeys"});
    } else {
        write_flags(c, {"write", "denyoom", "module"});
    }
    for (int i = 0; i < 3; ++i) reply::integer(c.out, movable ? 0 : 1);  // first key, last key, step
    write_flags(c, {});                                                  // ACL categories
    write_flags(c, {});                                                  // tips
    reply::set(c.out, movable ? 0 : 1, c.s.protocol);
    if (!movable) {
        reply::map(c.out, 3, c.s.protocol);
        reply::bulk(c.out, "flags");
        write_flags(c, {"RW", "access", "update"});
        write_search(c, "begin_search", "index", {{"index", 1}});
        write_search(c, "find_keys", "range", {{"lastkey", 0}, {"keystep", 1}, {"limit", 0}});
    }
    write_flags(c, {});  // subcommands
}

}  // namespace

void describe(call& c) {
    if (c.word(1) == "GETKEYS") {
        if (find_in_module(c.word(2)) == nullptr) return reply::error(c.out, "ERR Invalid command specified");
        reply::array(c.out, 1);
        return reply::bulk(c.out, c.word(3));
    }
    if (c.word(1) != "INFO") {
        return reply::error(c.out, "ERR unknown subcommand '" + std::string{c.word(1)} + "'. Try COMMAND HELP.");
    }
    reply::array(c.out, c.words.size() - 2);
    for (std::size_t i = 2; i < c.words.size(); ++i) {
        if (const known_command* const k = find_in_module(c.words[i])) {
            write_description(c, *k);
        } else {
            reply::null(c.out, c.s.protocol);
        }
    }
}

}  // namespace valkeyxx::simulation::module_commands
