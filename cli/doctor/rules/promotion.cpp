#include "cli/doctor/rules/promotion.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

std::string bar_to_promotion(const member& replica, const member& primary, const layout& plan) {
    const fields& info = replica.info();
    if (plan.kind == deployment_kind::service) {
        if (info.text("slave_priority") == "0") return "has replica-priority 0";
        return is_too_old_for_sentinels(replica, plan) ? "has data that is too old for the sentinels (its link was "
                                                         "down for ten times down-after-milliseconds)"
                                                       : "";
    }
    if (replica.never_promoted) return "has cluster-replica-no-failover yes";
    if (!primary.is_down() || !info.has("master_link_down_since_seconds")) return "";
    const fields& settings = replica.node->settings;
    const double factor = settings.number("cluster-replica-validity-factor");
    const double limit =
        ((factor + 1) * settings.number("cluster-node-timeout") / 1000) + settings.number("repl-ping-replica-period");
    const double down = info.number("master_link_down_since_seconds");
    return factor > 0 && (down < 0 || down > limit) ? "has data that is too old for cluster-replica-validity-factor"
                                                    : "";
}

bool is_too_old_for_sentinels(const member& replica, const layout& plan) {
    const double down = replica.info().number("master_link_down_since_seconds") * 1000;
    bool is_judged = false;
    for (const member& sentinel : plan.sentinels) {
        const fields& service = sentinel.node->watched.primary;
        if (!service.has("down-after-milliseconds")) continue;
        if (down <= service.number("s-down-time") + (10 * service.number("down-after-milliseconds"))) return false;
        is_judged = true;
    }
    return is_judged;
}

const member* newest_replica(const shard& one) {
    // One that has been promoted by hand has only the second offset.
    const auto rank = [](const member& who) {
        return std::pair{who.node->keys() > 0,
                         who.info().number(who.node->is_replica() ? "slave_repl_offset" : "master_repl_offset")};
    };
    const member* best = nullptr;
    for (const member& replica : one.replicas) {
        if (replica.is_down() || !replica.info().has("role")) continue;
        if (best == nullptr || rank(replica) > rank(*best)) best = &replica;
    }
    return best;
}

std::string refusal_phrase(const refused_command& refused) {
    std::string name = refused.name;
    for (char& c : name) c = c == '|' ? ' ' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    if (name == "SLAVEOF") name += " (their word for REPLICAOF)";
    return "sentinels need " + name +
           (refused.user.empty() ? ", which is renamed or disabled"
                                 : ", which their user " + quoted_text(refused.user) + " may not run");
}

}  // namespace valkeyxx::cli::doctor
