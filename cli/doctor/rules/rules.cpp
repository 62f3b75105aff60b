#include "cli/doctor/rules/rules.hpp"

#include "cli/doctor/advice/advice.hpp"

namespace valkeyxx::cli::doctor {

diagnosis diagnose(const examination& exam, const layout& plan) {
    diagnosis found;
    check_contact(exam, plan, found);
    for (const examined_node* node : plan.nodes) {
        check_resources(*node, found);
        for (const auto& [subject, reason] : node->unanswered) found.not_checked(subject, node->name(), reason);
    }
    check_load(plan, found);
    check_replication(plan, found);
    if (plan.kind == deployment_kind::cluster) check_cluster(plan, found);
    if (plan.kind == deployment_kind::service) check_sentinels(plan, found);
    check_placement(plan, found);
    check_differences(plan, found);
    add_advice(plan, found);
    return found;
}

}  // namespace valkeyxx::cli::doctor
