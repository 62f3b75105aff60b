// One table has the syntax, help and action of each fault.
#include "cli/playground/faults.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string_view>

#include <valkeyxx/slot.hpp>

#include "cli/options/duration.hpp"

namespace valkeyxx::cli::playground {
namespace {

struct fault_call {
    testing::deployment& servers;
    const fault_words& words;

    // The empty key is in slot 0.
    [[nodiscard]] std::string key() const { return words.size() > 1 ? words[1] : ""; }
    [[nodiscard]] std::string slot() const { return "slot " + std::to_string(key_slot(key())); }
    [[nodiscard]] std::string primary() const { return servers.primary_of(key()).text(); }
    [[nodiscard]] endpoint node() const {
        const std::string& given = words.at(1);
        if (auto found = parse_endpoint(given.contains(':') ? given : "127.0.0.1:" + given)) return *found;
        throw std::invalid_argument{words[0] + " needs the port or address of a node, not \"" + given + "\""};
    }
};

std::string kill_node(const fault_call& call) {
    call.servers.kill(call.node());
    return call.node().text() + " was killed";
}

std::string kill_primary(const fault_call& call) {
    return call.servers.kill_primary(call.key()).text() + " was killed";
}

std::string hang_node(const fault_call& call) {
    call.servers.hang(call.node());
    return call.node().text() + " hangs";
}

std::string hang_primary(const fault_call& call) {
    return call.servers.hang_primary(call.key()).text() + " hangs";
}

std::string revive(const fault_call& call) {
    call.servers.revive(call.node());
    return call.node().text() + " is up";
}

std::string fail_over(const fault_call& call) {
    return call.servers.fail_over(call.key()).text() + " is the primary";
}

std::string move_slot(const fault_call& call) {
    return call.slot() + " has moved to " + call.servers.move_slot(call.key()).text();
}

std::string half_move_slot(const fault_call& call) {
    call.servers.half_move_slot(call.key());
    return call.slot() + " is half moved";
}

std::string fill_memory(const fault_call& call) {
    call.servers.fill_memory(call.key());
    return "the memory of " + call.primary() + " is full";
}

std::string free_memory(const fault_call& call) {
    call.servers.free_memory(call.key());
    return call.primary() + " has free memory";
}

std::string stall_replication(const fault_call& call) {
    call.servers.stall_replication(call.key());
    return "the replicas of " + call.primary() + " get no writes";
}

std::string resume_replication(const fault_call& call) {
    call.servers.resume_replication(call.key());
    return "the replicas of " + call.primary() + " get writes";
}

std::string delay(const fault_call& call) {
    const std::string& given = call.words.at(2);
    const bool ends = given == "0" || given == "0ms" || given == "0s";
    const auto time = ends ? std::chrono::milliseconds{0} : parse_duration(given);
    if (!time) throw std::invalid_argument{"delay needs a time such as 50ms, 2s or 0, not \"" + given + "\""};
    call.servers.delay(call.node(), *time);
    return call.node().text() + (ends ? " is not delayed" : " is delayed by " + given);
}

std::string cut_connections(const fault_call& call) {
    if (call.words.size() == 1) {
        call.servers.cut_connections();
        return "the connections of clients were reset";
    }
    call.servers.cut_connections(call.node());
    return "the connections of clients to " + call.node().text() + " were reset";
}

std::string lose_next_reply(const fault_call& call) {
    call.servers.lose_next_reply(call.words.at(1));
    return "the reply to the next " + call.words[1] + " will be lost";
}

std::string kill_before_reply(const fault_call& call) {
    call.servers.kill_before_reply(call.words.at(1));
    return "the node that runs the next " + call.words[1] + " will be killed";
}

std::string heal(const fault_call& call) {
    call.servers.heal();
    return "all faults have ended";
}

struct fault {
    std::string_view name;
    std::string_view arguments;  // optional ones in brackets
    std::string_view help;
    std::string (*run)(const fault_call&);
    bool needs_proxies = false;

    [[nodiscard]] std::string syntax() const {
        return std::string{name} + (arguments.empty() ? "" : " ") + std::string{arguments};
    }
    [[nodiscard]] bool takes(std::ptrdiff_t count) const {
        const auto most = arguments.empty() ? 0 : std::ranges::count(arguments, ' ') + 1;
        return count <= most && count >= most - std::ranges::count(arguments, '[');
    }
};

constexpr std::array all_faults{
    fault{"kill", "NODE", "End the node with SIGKILL", kill_node},
    fault{"kill-primary", "[KEY]", "The same for a primary", kill_primary},
    fault{"hang", "NODE", "Stop the node with SIGSTOP", hang_node},
    fault{"hang-primary", "[KEY]", "The same for a primary", hang_primary},
    fault{"revive", "NODE", "Bring the node back", revive},
    fault{"fail-over", "[KEY]", "Make a replica the primary", fail_over},
    fault{"move-slot", "[KEY]", "Move the slot to the next shard", move_slot},
    fault{"half-move-slot", "[KEY]", "Begin that, and move only this key", half_move_slot},
    fault{"fill-memory", "[KEY]", "Make the primary refuse writes with OOM", fill_memory},
    fault{"free-memory", "[KEY]", "End that", free_memory},
    fault{"stall-replication", "[KEY]", "Keep writes from the replicas", stall_replication, true},
    fault{"resume-replication", "[KEY]", "End that", resume_replication, true},
    fault{"delay", "NODE TIME", "Delay each round trip; 0 ends it", delay, true},
    fault{"cut-connections", "[NODE]", "Reset the connections of clients", cut_connections, true},
    fault{"lose-next-reply", "PATTERN", "Run the command, and lose its reply", lose_next_reply, true},
    fault{"kill-before-reply", "PATTERN", "Run the command, and kill its node", kill_before_reply, true},
    fault{"heal", "", "End all faults, and complete moves", heal},
};

const fault& fault_for(const fault_words& words) {
    std::string names;
    for (const fault& one : all_faults) {
        names.append(names.empty() ? "" : ", ").append(one.name);
        if (one.name != words.at(0)) continue;
        if (one.takes(std::ssize(words) - 1)) return one;
        throw std::invalid_argument{"wrong number of arguments. Write: " + one.syntax()};
    }
    throw std::invalid_argument{"there is no fault \"" + words[0] + "\". Use one of " + names};
}

// The library advises "Call fail_over() first", where the user has to type "fail-over".
std::string with_typed_names(std::string message) {
    const auto replace = [&message](std::string_view old, std::string_view by) {
        if (const auto at = message.find(old); at != std::string::npos) message.replace(at, old.size(), by);
    };
    for (const fault& one : all_faults) {
        std::string function = std::string{one.name} + "()";
        std::ranges::replace(function, '-', '_');
        replace(function, one.name);
    }
    replace(". Call ", ". Use ");
    return message;
}

}  // namespace

std::string fault_help() {
    constexpr std::size_t syntax_width = 28;
    std::string help = "Faults:\n";
    for (const fault& one : all_faults) {
        std::string syntax = one.syntax();
        syntax.resize(syntax_width, ' ');
        help.append("  ").append(syntax).append(one.help).append(one.needs_proxies ? " (--proxies)\n" : "\n");
    }
    return help +
           "NODE is a port or address. KEY selects a slot and its shard; without it, slot 0.\n"
           "PATTERN is the beginning of a command, such as 'HSET user:*'.\n";
}

void check_fault(const fault_words& words) {
    fault_for(words);
}

std::string inject(testing::deployment& servers, bool has_proxies, const fault_words& words) {
    const fault& chosen = fault_for(words);
    if (chosen.needs_proxies && !has_proxies) {
        throw std::invalid_argument{words[0] + " needs a proxy before each node. Start the playground with --proxies"};
    }
    try {
        return chosen.run({servers, words});
    } catch (const std::logic_error& refused) {
        throw std::invalid_argument{with_typed_names(refused.what())};
    }
}

}  // namespace valkeyxx::cli::playground
