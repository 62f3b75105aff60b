// Counts the keys that primaries have in slots of other nodes, as after a migration that was broken off.
#include <cstdint>
#include <string>
#include <vector>

#include "cli/doctor/examine.hpp"
#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr const char* subject_of_stranded_keys = "keys in slots of other nodes";

// Without those that the node imports.
slot_set slots_of_others(const shared_list<listed_node>& view, const std::string& id) {
    slot_set others;
    slot_set open;
    for (const listed_node& line : view) {
        if (line.id != id) others |= slots_of(line);
        if (line.id == id && line.role == node_role::replica) return {};
        for (const open_slot& each : line.open_slots) {
            if (each.slot < slot_count) open.set(each.slot);
        }
    }
    return others & ~open;
}

result<void> count_in(const slot_set& slots, examined_node& node, const config& settings,
                      std::chrono::milliseconds limit) {
    std::vector<question> questions;
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (slots[slot]) questions.push_back({"CLUSTER", "COUNTKEYSINSLOT", std::to_string(slot)});
    }
    questions.push_back({"CLUSTER", "NODES"});  // slots may have begun to move meanwhile
    node_link link{settings, node.address};
    // One refusal is enough for the node's logs.
    if (const auto trial = link.ask({questions.data(), 1}, limit).replies.front(); !trial) return trial.error();
    const auto replies = link.ask(questions, limit).replies;
    if (!replies.back()) return replies.back().error();
    const slot_set still = slots_of_others(read_cluster_nodes(replies.back()->text(), node.address), node.id);
    auto reply = replies.begin();
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (!slots[slot]) continue;
        const result<value>& answer = *reply++;
        if (!answer) return answer.error();
        const auto keys = answer->view().as_unsigned();
        if (!keys) return keys.error();
        if (*keys != 0 && still[slot]) node.stranded_keys[slot] = *keys;
    }
    return {};
}

}  // namespace

void count_stranded_keys(examination& exam, const config& settings, std::chrono::milliseconds limit) {
    const auto until = std::chrono::steady_clock::now() + limit;
    for (examined_node& node : exam.nodes) {
        if (node.state != contact::answers || node.id.empty()) continue;
        const bool is_empty = node.info.has("role") && node.info.starting_with("db").empty();
        const slot_set slots = slots_of_others(node.view, node.id);
        if (is_empty || slots.none()) continue;
        if (node.was_late || std::chrono::steady_clock::now() >= until) {
            node.unanswered[subject_of_stranded_keys] = "there was no time left: raise --deadline";
        } else if (const auto done = count_in(slots, node, settings, limit); !done) {
            node.unanswered[subject_of_stranded_keys] = done.error().text();
        }
    }
}

}  // namespace valkeyxx::cli::doctor
