// Advice that changes roles, members or slots, from the state of the whole deployment. No I/O in this folder.
#pragma once

#include "cli/doctor/rules/diagnosis.hpp"
#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::doctor {

/// While a primary is missing, only steps that bring one back are given. A step that needs an earlier one to have
/// spread comes with the next run of doctor.
void add_advice(const layout& plan, diagnosis& found);

// The parts of add_advice().

/// For a shard whose primary is down.
void advise_on_outage(const shard& one, const layout& plan, diagnosis& found);
/// The steps that give sentinels the rights that they lack at this server or sentinel.
void grant_rights(const examined_node& node, diagnosis& found);
/// These require that all primaries run.
void advise_on_cluster(const layout& plan, diagnosis& found);
void advise_on_sentinels(const layout& plan, diagnosis& found);

/// The steps after which a sentinel monitors this primary, with the quorum and times of `service`.
void add_monitor_steps(finding_kind what, const examined_node& sentinel, const endpoint& primary, const fields& service,
                       diagnosis& found);

}  // namespace valkeyxx::cli::doctor
