// Judges what the nodes have said. Nothing in this folder does I/O.
#pragma once

#include "cli/doctor/rules/diagnosis.hpp"
#include "cli/doctor/rules/examination.hpp"
#include "cli/doctor/rules/layout.hpp"
#include "cli/sample/key_sample.hpp"

namespace valkeyxx::cli::doctor {

/// Applies the rules below, except check_keys(), and adds the advice.
diagnosis diagnose(const examination& exam, const layout& plan);

/// Nodes that do not answer, or not at their address.
void check_contact(const examination& exam, const layout& plan, diagnosis& found);
/// Memory, disk, clients, clock and certificate of one node.
void check_resources(const examined_node& node, diagnosis& found);
/// Slow commands, busy and slow nodes, refused commands.
void check_load(const layout& plan, diagnosis& found);
void check_replication(const layout& plan, diagnosis& found);
/// Members and slots.
void check_cluster(const layout& plan, diagnosis& found);
void check_sentinels(const layout& plan, diagnosis& found);
/// Hosts and zones.
void check_placement(const layout& plan, diagnosis& found);
/// Settings, users and versions.
void check_differences(const layout& plan, diagnosis& found);
/// Whether a restart would surely undo an ACL SETUSER.
bool has_unsaved_users(const examined_node& node);
void check_keys(const sample::key_sample& sample, diagnosis& found);

}  // namespace valkeyxx::cli::doctor
