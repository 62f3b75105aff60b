#include "cli/doctor/rules/promise_rules.hpp"

#include <algorithm>

#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

void add_once(std::vector<std::string>& all, const std::string& text) {
    if (!std::ranges::contains(all, text)) all.push_back(text);
}

std::string why_not_examined(const member* who) {
    if (who == nullptr) return "it follows the primary, but is not listed as a replica";
    if (who->node == nullptr) return "it cannot be reached";
    const auto refusal = who->node->unanswered.find(subject_of_info);
    if (refusal != who->node->unanswered.end()) return "INFO has failed: " + refusal->second;
    return who->node->problem.empty() ? "its INFO has no role" : who->node->problem;
}

void note_unexamined(const shard_case& at, const std::string& name, const member* who) {
    for (outcome* hidden : {&at.outlook.loss, &at.outlook.stop})
        at.not_checked("a server", name, why_not_examined(who), *hidden);
}

shard_outlook judge_shard(const shard& one, const layout& plan, promise_verdict& verdict) {
    const bool is_examined = one.primary.info().has("role");
    const auto followers = is_examined ? followers_of(one, plan) : std::vector<follower>{};
    shard_outlook outlook{.primary = one.primary.name(),
                          .replicas = is_examined ? followers.size() : one.replicas.size()};
    const shard_case at{
        .made = verdict.of, .plan = plan, .one = one, .followers = followers, .outlook = outlook, .verdict = verdict};
    if (one.primary.is_down()) outlook.stop.raise(possible::yes, "the primary runs no commands now");
    if (!is_examined) {
        note_unexamined(at, outlook.primary, &one.primary);
    } else if (one.primary.node->is_replica()) {
        outlook.stop.raise(possible::yes, "the primary has become a replica");
        at.not_checked("a server", outlook.primary, "it should be the primary, but is a replica", outlook.loss);
    } else {
        judge_followers(at);
        judge_servers(at);
    }
    for (const follower& other : followers) {
        if (!other.is_examined() && other.bar.empty()) note_unexamined(at, other.name, other.who);
    }
    if (outlook.loss.answer != possible::no) outlook.partition_loss.raise(outlook.loss.answer, outlook.loss.reason);
    return outlook;
}

}  // namespace

void shard_case::add(promise_problem what, const std::string& node, const std::string& fact) const {
    merge_fact(verdict.problems[what].facts, severity::warning, node, fact);
}

void shard_case::advise(promise_problem what, const std::string& sentences) const {
    add_once(verdict.problems[what].advice, sentences);
}

void shard_case::add_step(promise_problem what, const examined_node& node,
                          const std::vector<std::string>& words) const {
    add_once(verdict.problems[what].steps, step_at(node, words));
}

void shard_case::not_checked(const std::string& subject, const std::string& node, const std::string& reason,
                             outcome& hidden) const {
    merge_fact(verdict.unchecked[subject], severity::ok, node, reason);
    hidden.raise(possible::unknown, "doctor could not check " + subject);
}

promise_verdict judge_promise(const promise& made, const layout& plan) {
    promise_verdict verdict{.of = made};
    slot_set covered;
    for (const shard& one : plan.shards) {
        covered |= one.slots;
        // A primary without slots has keys as soon as it imports one.
        if (one.has_keys ||
            (one.primary.node != nullptr && one.primary.node->keys() > 0 && !one.primary.node->is_replica()))
            verdict.shards.push_back(judge_shard(one, plan, verdict));
    }
    if (verdict.shards.empty()) {
        merge_fact(verdict.unchecked["the shards"], severity::ok, "", "no node has named a primary with data");
    } else if (plan.kind == deployment_kind::cluster && !covered.all()) {
        merge_fact(verdict.unchecked["the shards"], severity::ok, "", "no primary has " + slots_phrase(~covered));
    }
    return verdict;
}

}  // namespace valkeyxx::cli::doctor
