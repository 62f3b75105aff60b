// The commands that a simulated node knows: what each does, and what must be known before it is run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "history.hpp"

namespace valkeyxx::simulation {

struct world;
class node;
struct server_session;

/// One command at one node.
struct call {
    world& w;
    node& n;
    server_session& s;
    const std::vector<std::string_view>& words;
    std::string& out;
    command_number number;
    std::vector<std::size_t> keys = {};  // those of the run among its keys, each once
    std::optional<std::uint16_t> slot = {};
    bool crosses_slots = false;
    // For a call of the client's script that runs commands once: those commands, and their numbers.
    std::vector<std::vector<std::string_view>> inner = {};
    std::vector<command_number> inner_numbers = {};
    bool recorded = false;        // it is such a call
    bool in_transaction = false;  // EXEC runs it

    [[nodiscard]] std::string_view word(std::size_t i) const { return i < words.size() ? words[i] : ""; }
    /// Calls `tell(number)` for each command that this one stands for.
    template <class Note>
    void for_each_number(Note tell) const {
        if (inner.empty()) tell(number);
        for (const command_number each : inner_numbers) tell(each);
    }
};

// Where its keys are, and what servers say of it in COMMAND INFO.
enum trait : unsigned {
    none = 0,
    first_key = 1,  // the word after the name is a key
    all_keys = 2,   // all words after the name are
    reads = 4,
    writes = 8,
    needs_memory = 16,         // "denyoom"
    while_loading = 32,        // "loading"
    while_stale = 64,          // "stale"
    while_busy = 128,          // "allow_busy"
    before_login = 256,        // "no_auth"
    numbered_keys = 512,       // the third word says how many follow it
    pairs = 1024,              // keys and values follow the name in turn
    two_keys = 2048,           // the two words after the name are keys
    may_replicate = 4096,      // a pause of writes holds it up
    shard_channels = 8192,     // its keys are channels, which replicas serve, too
    while_subscribed = 16384,  // in RESP2
    admin = 32768,             // monitors do not see it
    second_key = 65536,        // the second word after the name is a key
    always = while_loading | while_stale,
};

struct known_command {
    std::string_view name;
    void (*run)(call&);
    unsigned traits;
};

/// Null if there is no such command.
const known_command* find_command(std::string_view name);

/// The command takes effect now.
void executed(call& c, std::int64_t result);
/// Appends to the call's first key; how long the value is then.
std::int64_t append_to(call& c, std::string_view token);

/// Adds the keys of a command with these words and traits to those of the call.
void add_keys(call& c, const std::vector<std::string_view>& words, unsigned traits);

}  // namespace valkeyxx::simulation
