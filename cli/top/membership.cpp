#include "cli/top/membership.hpp"

#include <algorithm>
#include <cmath>

namespace valkeyxx::cli::top {
namespace {

// A node that ends or starts between the questions at its two addresses causes one miss.
constexpr int certain_misses = 2;

// A sentinel that has missed a failover has an old epoch. A node that is cut off, or was removed, sees few others.
std::pair<std::int64_t, std::ptrdiff_t> rank_as_witness(const reading& one) {
    const auto is_reached = [](const member& other) { return !other.is_failed && !other.is_suspected; };
    return {one.in_cluster ? 0 : one.self->epoch, std::ranges::count_if(one.others, is_reached)};
}

}  // namespace

const reading& membership::last_of(const endpoint& address) const {
    static const reading not_yet;
    static const reading never{.state = condition::down, .reason = "its address is not known"};
    if (address.host.empty()) return never;
    const auto found = readings_.find(address);
    return found != readings_.end() ? found->second : not_yet;
}

bool membership::is_seed(const endpoint& address) const {
    return std::ranges::find(seeds_, address) != seeds_.end();
}

int membership::misses_after(const reading& news) const {
    if (news.state != condition::down) return 0;
    const auto answers_at_seed = [&](const auto& one) {
        return one.second.address == news.address && seed_of(one.second) != nullptr;
    };
    if (std::ranges::none_of(members_, answers_at_seed)) return 0;
    const auto before = readings_.find(news.address);
    return before == readings_.end() ? certain_misses : std::min(before->second.misses + 1, certain_misses);
}

void membership::take(reading news) {
    news.misses = misses_after(news);
    const reading& before = last_of(news.address);
    if (news.run_id == before.run_id && news.at > before.at) {
        const std::chrono::duration<double> between = news.at - before.at;
        const auto set_rate = [&](figure& rate, figure earlier, figure now) {
            if (earlier && now >= earlier) rate = std::round((*now - *earlier) / between.count());
        };
        set_rate(news.measured.ops, before.commands, news.commands);
        set_rate(news.measured.errors, before.errors, news.errors);
    }
    reading& stored = readings_[news.address];
    stored = std::move(news);
    if (!stored.self) return;
    stored.is_alone = stored.others.empty();
    if (stored.in_cluster || stored.self->is == role::sentinel) {
        consider_as_witness(stored);
    } else if (witness_.empty()) {
        add_relatives(stored);
    }
    stored.others = std::vector<member>{};  // frees memory that grows with the square of the number of nodes
}

// A node that is not in the list may belong to another cluster. It only counts if the user has named it, and the
// witness is alone or none of the list answers.
void membership::consider_as_witness(const reading& news) {
    const auto answers = [this](const auto& one) { return entry_for(one.second).answers; };
    const auto rank = rank_as_witness(news);
    if (members_.contains(news.self->id)) {
        const auto witness = members_.find(witness_);
        if (news.self->id != witness_ && witness != members_.end() && answers(*witness) && rank <= witness_rank_)
            return;
    } else {
        const bool is_better = rank > witness_rank_ && witness_rank_.second == 0;
        if (!is_seed(news.address) || (!is_better && std::ranges::any_of(members_, answers))) return;
    }
    // A node that has just been reset would make the list forget all others, and where to ask.
    const auto is_other_that_answers = [&](const auto& one) {
        return one.first != news.self->id && answers(one) && !entry_for(one.second).last->is_alone;
    };
    if (news.is_alone && std::ranges::any_of(members_, is_other_that_answers)) {
        witness_rank_ = rank;
        return;
    }
    witness_ = news.self->id;
    witness_rank_ = rank;
    is_cluster_ = news.in_cluster;
    members_ = {{witness_, *news.self}};
    for (const member& other : news.others) members_.try_emplace(other.id, other);
    std::erase_if(readings_, [&, asked = addresses()](const auto& one) {
        return !asked.contains(one.first) && &one.second != &news;
    });
}

// A server may answer at two addresses, such as the URL's name and the IP address that its replicas use. It is listed
// with the latter, since a name can move to another server.
void membership::add_relatives(const reading& news) {
    members_[news.self->id] = *news.self;
    for (const member& other : news.others) members_.try_emplace(other.id, other);
    for (const endpoint& seed : seeds_) {
        const std::string& run_id = last_of(seed).run_id;
        const auto is_same = [&](const auto& one) {
            return one.second.address != seed && last_of(one.second.address).run_id == run_id;
        };
        if (!run_id.empty() && std::ranges::any_of(members_, is_same)) members_.erase(seed.text());
    }
}

std::map<endpoint, role> membership::addresses() const {
    std::map<endpoint, role> all;
    for (const endpoint& seed : seeds_) all.emplace(seed, seed_role_);
    for (const auto& [id, node] : members_) {
        if (!node.address.host.empty()) all.emplace(node.address, node.is);
    }
    return all;
}

bool membership::answers_at(const member& node, const endpoint& address) const {
    const reading& last = last_of(address);
    return last.self && last.self->id == node.id;
}

// Another address than its own at which the node answers; nullptr if there is none.
const endpoint* membership::seed_of(const member& node) const {
    const auto seed = std::ranges::find_if(
        seeds_, [&](const endpoint& address) { return address != node.address && answers_at(node, address); });
    return seed != seeds_.end() ? &*seed : nullptr;
}

// Behind a tunnel, or if it announces a wrong address, a node answers only at the address that the user has named.
membership::entry membership::entry_for(const member& node) const {
    const reading& announced = last_of(node.address);
    if (answers_at(node, node.address)) return {node, &announced, true};
    const endpoint* const seed = seed_of(node);
    if (seed == nullptr) return {node, &announced, false};
    return {node, &last_of(*seed), true, announced.self.has_value() || announced.misses == certain_misses};
}

std::vector<membership::entry> membership::entries() const {
    std::vector<entry> all;
    for (const auto& [id, listed] : members_) {
        entry& one = all.emplace_back(entry_for(listed));
        if (one.answers) {
            one.node = *one.last->self;
            one.node.address = listed.address;
            one.node.is_failed = listed.is_failed;
            one.node.is_suspected = listed.is_suspected;
        }
    }
    return all;
}

}  // namespace valkeyxx::cli::top
