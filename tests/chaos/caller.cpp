#include "chaos/caller.hpp"

#include <array>
#include <stdexcept>
#include <utility>

#include <valkeyxx/commands.hpp>

namespace valkeyxx::chaos {
namespace {

constexpr std::uint64_t calls_when_all_is_well = 30;
constexpr std::size_t keys_at_once = 12;
constexpr std::size_t steps_of_a_key = 60;  // then comes a new one: old stories are long and tell nothing new
constexpr std::size_t open_ends = 3;        // so much may be unknown of one key; then too much could be true

std::string text_of(const step& s) {
    static constexpr std::array<std::string_view, 5> names{"GET", "SET", "INCR", "RPUSH", "LRANGE"};
    std::string text{names[static_cast<std::size_t>(s.what)]};
    return s.number == 0 ? text : text + " " + std::to_string(s.number);
}

std::string text_of(const numbers& all) {
    std::string text;
    for (const auto n : all) text += (text.empty() ? "" : " ") + std::to_string(n);
    return "[" + text + "]";
}

// What it says in numbers: OK and null are none.
numbers numbers_in(reply_view reply) {
    if (reply.is_null()) return {};
    if (!reply.is_aggregate()) {
        const auto n = decode<std::int64_t>(reply);
        return n ? numbers{*n} : numbers{};
    }
    numbers all;
    for (const reply_view each : reply) all.push_back(decode<std::int64_t>(each).value_or(-1));
    return all;
}

}  // namespace

caller::caller(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses)
    : user{calls_when_all_is_well},
      name_{std::move(name)},
      counts_{counts},
      way_{way},
      losses_{losses},
      random_{seed},
      keys_(keys_at_once) {
    for (std::size_t i = 0; i < keys_.size(); ++i) renew(i);
}

void caller::renew(std::size_t which) {
    key& k = keys_[which];
    const auto tag = random_.below(tag_count);
    counts_.add("keys");
    k = {.name = name_ + tag_text(tag) + std::to_string(++last_key_),
         .tag = tag,
         .holds = static_cast<content>(random_.below(3)),
         .begun = losses_.now()};
}

step caller::next_step(content holds) {
    const bool reads = random_.below(3) == 0;
    switch (holds) {
        case content::text:
            return reads ? step{verb::get} : step{verb::set, ++last_number_};
        case content::counter:
            return {reads ? verb::get : verb::incr};
        case content::list:
            return reads ? step{verb::range} : step{verb::push, ++last_number_};
    }
    return {};
}

command<value> caller::written(const key& k, const step& s) {
    switch (s.what) {
        case verb::get:
            return raw("GET", k.name);
        case verb::set:
            return raw("SET", k.name, std::to_string(s.number));
        case verb::incr:
            return raw("INCR", k.name);
        case verb::push:
            return raw("RPUSH", k.name, std::to_string(s.number));
        case verb::range:
            return raw("LRANGE", k.name, "0", "-1");
    }
    return raw("PING");
}

bool caller::round() {
    rest(std::chrono::microseconds{random_.below(2000)});
    const auto way = random_.below(10);
    const bool together = way < 2;
    std::vector<part> parts;
    commands_of_a_call all;
    const auto add = [&](std::size_t which, std::size_t steps) {
        part& p = parts.emplace_back(part{which, {}});
        for (std::size_t i = 0; i < steps; ++i) {
            p.steps.push_back(next_step(keys_[which].holds));
            all.push_back(written(keys_[which], p.steps.back()));
        }
    };
    if (together) {
        add(random_.below(keys_.size()), 2 + random_.below(3));
    } else {
        const auto commands = way < 5 ? 2 + random_.below(20) : 1;
        for (std::size_t i = 0; i < commands; ++i) add(random_.below(keys_.size()), 1);
    }
    const auto replies = watched([&] { return together ? way_.run_together(all, way == 0) : way_.run(all); });

    bool good = true;
    counts_.add("commands", all.size());
    for (const auto& r : replies) {
        if (r) continue;
        good = false;
        counts_.add("commands, " + std::string{to_string(r.error().which())});
    }
    std::size_t first = 0;
    for (const part& p : parts) {
        judge(p, replies, first);
        first += p.steps.size();
    }
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        const key& k = keys_[i];
        const bool settled = k.model.lossy() && !losses_.active(k.tag);
        if (settled || k.story.size() > steps_of_a_key || k.model.open() >= open_ends) renew(i);
    }
    return good;
}

void caller::judge(const part& p, const replies_of_a_call& replies, std::size_t first) {
    key& k = keys_[p.key];
    if (!k.model.lossy() && losses_.since(k.begun, k.tag)) {
        k.model.may_lose_writes();
        k.story.emplace_back("(the server may lose writes)");
    }
    std::string line;
    std::vector<numbers> told;
    const error* why = nullptr;
    for (std::size_t i = 0; i < p.steps.size(); ++i) {
        const auto& reply = replies[first + i];
        line += (i == 0 ? "" : "; ") + text_of(p.steps[i]);
        if (reply) {
            told.push_back(numbers_in(*reply));
            line += " -> " + text_of(told.back());
        } else {
            why = &reply.error();
        }
    }
    if (why == nullptr) {
        k.model.replied(p.steps, told);
    } else if (why->executed() == executed::no) {
        line += " has not run: " + why->message();
    } else {
        line += " may have run: " + why->message();
        k.model.unknown(p.steps);
    }
    k.story.push_back(std::move(line));
    if (k.model.explained()) return;
    std::string text = "no single run of each command explains what was told of " + k.name + ":\n";
    for (const auto& each : k.story) text += "  " + each + "\n";
    throw std::runtime_error(text);
}

}  // namespace valkeyxx::chaos
