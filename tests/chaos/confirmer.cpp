#include "chaos/confirmer.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

constexpr std::size_t writes_of_a_page = 20;

// An error of the server may be the reply to the write, or to the question for its replicas.
std::pair<ledger::told, std::string> meaning_of(const result<value>& reply) {
    if (reply) return {ledger::told::confirmed, "confirmed"};
    const error& why = reply.error();
    if (why.executed() == executed::no) return {ledger::told::not_run, "not run"};
    if (why.executed() == executed::yes && why.server_code().empty()) return {ledger::told::ran, "ran unconfirmed"};
    return {ledger::told::unknown, "may have run"};
}

}  // namespace

confirmer::confirmer(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses,
                     const risks& unreplicated)
    : user{10},
      name_{std::move(name)},
      counts_{counts},
      random_{seed},
      way_{way},
      losses_{losses},
      unreplicated_{unreplicated} {
    for (std::size_t tag = 0; tag < tag_count; ++tag) turn_page(tag);
}

bool confirmer::round() {
    rest(std::chrono::milliseconds{random_.below(30)});
    const auto way = random_.below(4);
    const bool together = way == 0;
    const auto size = way < 2 ? 2 + random_.below(4) : 1;
    std::vector<write> writes;
    commands_of_a_call all;
    while (all.size() < size) {
        writes.push_back({together && !all.empty() ? writes.front().tag : next_tag(), ++last_number_});
        all.push_back(command_for(writes.back()));
    }
    // Half of the single ones give up soon, so that more of them fall into a fault.
    if (way == 3) all.front() = all.front().within(std::chrono::milliseconds{random_.between(50, 400)});

    const auto before = unreplicated_.now();
    const auto replies = watched([&] { return way_.run_confirmed(all, together); });
    const std::string form = together ? "in a transaction" : size > 1 ? "in a pipeline" : "alone";
    for (std::size_t i = 0; i < size; ++i) {
        note(writes[i], form, replies[i]);
        if (!unreplicated_.throughout(before, writes[i].tag)) continue;
        if (replies[i]) {
            throw std::runtime_error("a write to " + pages_.at(writes[i].tag).list + ", " + form +
                                     ", was confirmed while the only replica hung");
        }
        counts_.add("confirmed_by, writes that failed while the replica hung");
    }
    for (const auto& each : writes) {
        if (pages_.at(each.tag).story.size() >= writes_of_a_page) audit(each.tag);
    }
    return std::all_of(replies.begin(), replies.end(), [](const auto& each) { return static_cast<bool>(each); });
}

void confirmer::conclude() {
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        testing::poll_until(
            "confirmed writes to be read", [&] { return audit(tag); }, std::chrono::seconds{30});
    }
}

// If possible one for which a confirmation would be false.
std::size_t confirmer::next_tag() {
    const auto any = random_.below(tag_count);
    for (std::size_t i = 0; i < tag_count; ++i) {
        if (const auto tag = (any + i) % tag_count; unreplicated_.active(tag)) return tag;
    }
    return any;
}

command<value> confirmer::command_for(const write& one) {
    page& p = pages_.at(one.tag);
    const auto number = std::to_string(one.number);
    if (random_.below(2) == 0) return raw("RPUSH", p.list, number);
    return raw("SET", p.strings.emplace_back(p.list + ":" + number), number);
}

void confirmer::note(const write& one, const std::string& form, const result<value>& reply) {
    const auto [what, text] = meaning_of(reply);
    page& p = pages_.at(one.tag);
    p.told.note(one.number, what);
    p.story[one.number] = form + ", " + text + (reply ? "" : ": " + reply.error().message());
    counts_.add("confirmed_by, writes " + form + ", " + text);
}

// Not during a failover, in which either of two primaries may answer. @return whether it could be done
bool confirmer::audit(std::size_t tag) {
    const page& p = pages_.at(tag);
    const auto before = losses_.now();
    if (losses_.active(tag)) return false;
    commands_of_a_call reads{raw("LRANGE", p.list, "0", "-1")};
    for (const auto& key : p.strings) reads.push_back(raw("GET", key));
    std::multiset<std::int64_t> found;
    for (const auto& reply : watched([&] { return way_.run(reads); })) {
        if (!reply) return false;
        if (reply->view().is_string()) found.insert(std::stoll(std::string{reply->text()}));
        for (const reply_view each : reply->view()) found.insert(std::stoll(std::string{each.text()}));
    }
    if (losses_.since(before, tag)) return false;

    const bool lossy = losses_.since(p.begun, tag);
    if (auto wrong = p.told.contradiction(found, lossy); !wrong.empty()) {
        wrong += " (" + p.list + "):\n";
        for (const auto& [number, text] : p.story) {
            wrong += "  " + std::to_string(number) + (found.contains(number) ? " found; " : " missing; ") + text + "\n";
        }
        throw testing::give_up(wrong);
    }
    counts_.add(lossy ? "confirmed_by, writes looked up after a failover" : "confirmed_by, writes looked up",
                p.story.size());
    // Only to keep the servers small in a long run, so errors do not matter.
    commands_of_a_call removals{raw("DEL", p.list)};
    for (const auto& key : p.strings) removals.push_back(raw("DEL", key));
    watched([&] { return way_.run(removals); });
    turn_page(tag);
    return true;
}

void confirmer::turn_page(std::size_t tag) {
    pages_.at(tag) = {.list = name_ + tag_text(tag) + std::to_string(++last_number_), .begun = losses_.now()};
}

}  // namespace valkeyxx::chaos
