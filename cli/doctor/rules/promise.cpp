#include "cli/doctor/rules/promise.hpp"

#include <algorithm>

namespace valkeyxx::cli::doctor {

std::size_t promise::fewest_confirmations() const {
    return confirmed_by > 0 ? confirmed_by : min_replicas_acknowledging;
}

std::size_t promise::most_confirmations() const {
    return std::max(confirmed_by, min_replicas_acknowledging);
}

std::string promise::options() const {
    std::string all = is_exactly_once ? "&repeat=exactly_once" : "";
    if (confirmed_by > 0) all += "&confirmed_by=" + std::to_string(confirmed_by);
    if (min_replicas_acknowledging > 0)
        all += "&min_replicas_acknowledging=" + std::to_string(min_replicas_acknowledging);
    return all.empty() ? all : all.substr(1);
}

std::string promise::options_for(std::size_t confirmations) const {
    const bool has_minimum = min_replicas_acknowledging > 0;
    return promise{.confirmed_by = confirmed_by > 0 || !has_minimum ? confirmations : 0,
                   .min_replicas_acknowledging = has_minimum ? confirmations : 0}
        .options();
}

std::optional<promise> promise_of(const config& settings) {
    promise made{.confirmed_by = static_cast<std::size_t>(settings.confirmed_by),
                 .min_replicas_acknowledging = static_cast<std::size_t>(settings.min_replicas_acknowledging),
                 .is_exactly_once = settings.repeat == repeat_policy::exactly_once,
                 .once_prefix = settings.once_prefix,
                 .user = settings.username.empty() ? "default" : settings.username};
    if (made.options().empty()) return std::nullopt;
    return made;
}

void outcome::raise(possible to, const std::string& why) {
    if (to < answer || (to == answer && !reason.empty())) return;
    answer = to;
    reason = why;
}

bool promise_verdict::meets(requirement wanted) const {
    const auto is_met = [wanted](const shard_outlook& one) {
        const outcome& further = wanted == requirement::no_loss ? one.partition_loss : one.stop;
        return one.loss.answer == possible::no && further.answer == possible::no;
    };
    if (wanted == requirement::no_loss && of.confirmed_by == 0) return false;  // not all writes wait for replicas
    return problems.empty() && unchecked.empty() && std::ranges::all_of(shards, is_met);
}

}  // namespace valkeyxx::cli::doctor
