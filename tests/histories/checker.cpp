#include "histories/checker.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <random>
#include <set>
#include <utility>

#include "histories/model.hpp"

namespace valkeyxx::histories {
namespace {

constexpr std::size_t no_step = std::numeric_limits<std::size_t>::max();
constexpr std::size_t most_states = 2'000'000;

// What an operation does to one key.
struct step {
    const operation* of;
    std::vector<words> commands = {};
    std::vector<std::string> replies = {};

    [[nodiscard]] bool has_succeeded() const noexcept { return of->how == ending::succeeded; }
};

void add_steps(const operation& op, std::map<std::string, std::vector<step>>& by_key) {
    const auto add = [&](words command, std::size_t nth) {
        auto& steps = by_key[command[1]];
        if (steps.empty() || steps.back().of != &op) steps.push_back({.of = &op});
        steps.back().commands.push_back(std::move(command));
        if (op.how == ending::succeeded) steps.back().replies.push_back(op.replies.at(nth));
    };
    for (std::size_t nth = 0; nth < op.commands.size(); ++nth) {
        const words& c = op.commands[nth];
        if (c[0] != "MSET") add(c, nth);
        for (std::size_t at = 1; c[0] == "MSET" && at + 1 < c.size(); at += 2) add({"SET", c[at], c[at + 1]}, nth);
    }
}

std::string describe(const step& s) {
    const operation& op = *s.of;
    std::string text = "    client " + std::to_string(op.client) + ", from " + std::to_string(op.started) + " to " +
                       std::to_string(op.ended) + ":";
    for (std::size_t i = 0; i < s.commands.size(); ++i) {
        for (const std::string& word : s.commands[i]) text.append(" ").append(word);
        text.append(" -> ").append(s.has_succeeded() ? s.replies[i] : "may have run").append(";");
    }
    return text + (op.note.empty() ? "" : " " + op.note) + '\n';
}

// A depth-first search after Wing and Gong, which remembers the states that it has left, as Lowe proposes.
class search {
  public:
    explicit search(const std::vector<step>& steps) : steps_{steps}, previous_(steps.size(), no_step) {
        std::mt19937_64 random{steps.size()};
        std::map<int, std::size_t> last_of_client;
        for (std::size_t i = 0; i < steps.size(); ++i) {
            marks_.push_back(random());
            (steps[i].has_succeeded() ? open_ : unused_).insert(i);
            if (!steps[i].has_succeeded() || !steps[i].of->keeps_order) continue;
            previous_[i] = std::exchange(last_of_client.try_emplace(steps[i].of->client, no_step).first->second, i);
        }
    }

    [[nodiscard]] std::optional<std::string> run() {
        path_.push_back({.taken = no_step, .state = {}, .choices = choices()});
        while (!open_.empty()) {
            if (states_ > most_states) return "the search was given up; it got no further than this.\n" + furthest_;
            if (path_.back().choices.empty()) {
                if (open_.size() < fewest_open_) note_furthest();
                if (path_.size() == 1) return "no order explains its replies.\n" + furthest_;
                go_back();
                continue;
            }
            const std::size_t next = path_.back().choices.back();
            path_.back().choices.pop_back();
            try_next(next);
        }
        return std::nullopt;
    }

  private:
    struct point {
        std::size_t taken;
        key_state state;                   // after it
        std::vector<std::size_t> choices;  // not tried yet; the last is tried first
    };

    // When the first of the open steps has ended. No step that starts later can be next.
    [[nodiscard]] std::uint64_t horizon() const {
        auto first_end = std::numeric_limits<std::uint64_t>::max();
        for (const std::size_t i : open_) {
            if (steps_[i].of->started > first_end) break;
            first_end = std::min(first_end, steps_[i].of->ended);
        }
        return first_end;
    }

    [[nodiscard]] std::vector<std::size_t> choices() const {
        const std::uint64_t limit = horizon();
        std::vector<std::size_t> all;
        for (const std::set<std::size_t>* const from : {&open_, &unused_}) {
            for (const std::size_t i : *from) {
                if (steps_[i].of->started > limit) break;
                if (!open_.contains(previous_[i])) all.push_back(i);
            }
        }
        const auto is_less_likely = [this](std::size_t a, std::size_t b) {
            return std::pair{!steps_[a].has_succeeded(), steps_[a].of->ended} >
                   std::pair{!steps_[b].has_succeeded(), steps_[b].of->ended};
        };
        std::ranges::stable_sort(all, is_less_likely);
        return all;
    }

    void try_next(std::size_t i) {
        const step& s = steps_[i];
        key_state state = path_.back().state;
        for (std::size_t nth = 0; nth < s.commands.size(); ++nth) {
            const std::string reply = histories::apply(state, s.commands[nth]);
            if (s.has_succeeded() && reply != s.replies[nth]) return;
        }
        if (s.has_succeeded()) {
            open_.erase(i);
            placed_ ^= marks_[i];
        } else {
            used_.insert(unused_.extract(i));
        }
        const bool is_new = note_visit(state);
        path_.push_back({.taken = i, .state = std::move(state), .choices = {}});
        if (is_new) {
            path_.back().choices = choices();
        } else {
            go_back();
        }
    }

    void go_back() {
        const std::size_t i = path_.back().taken;
        path_.pop_back();
        if (steps_[i].has_succeeded()) {
            open_.insert(i);
            placed_ ^= marks_[i];
        } else {
            unused_.insert(used_.extract(i));
        }
    }

    // False: the search has been here before, with at least these steps left that may have run.
    bool note_visit(const key_state& state) {
        auto& visits = visited_[{placed_, std::hash<std::string>{}(array_reply(state))}];
        const auto had_as_many_left = [this](const auto& used) { return std::ranges::includes(used_, used); };
        if (std::ranges::any_of(visits, had_as_many_left)) return false;
        visits.emplace_back(used_.begin(), used_.end());
        ++states_;
        return true;
    }

    void note_furthest() {
        constexpr std::size_t most_shown = 8;
        fewest_open_ = open_.size();
        furthest_ = "  The longest order ends with\n";
        for (std::size_t i = path_.size() - std::min(path_.size() - 1, most_shown); i < path_.size(); ++i)
            furthest_ += describe(steps_[path_[i].taken]);
        furthest_ += "  The key is then " + array_reply(path_.back().state) + ", and none of these can be next:\n";
        const auto rest = choices();
        for (std::size_t i = 0; i < std::min(rest.size(), most_shown); ++i)
            furthest_ += describe(steps_[rest[rest.size() - 1 - i]]);
    }

    const std::vector<step>& steps_;
    std::vector<std::size_t> previous_;  // the step of the same client that must come before
    std::vector<std::uint64_t> marks_;   // random numbers
    std::uint64_t placed_ = 0;           // the XOR of the marks of the placed steps that have succeeded
    std::set<std::size_t> open_;         // have succeeded, and are not placed
    std::set<std::size_t> unused_;       // may have run, and are not placed
    std::set<std::size_t> used_;         // may have run, and are placed
    std::vector<point> path_;
    std::map<std::pair<std::uint64_t, std::size_t>, std::vector<std::vector<std::size_t>>> visited_;
    std::size_t states_ = 0;
    std::size_t fewest_open_ = no_step;
    std::string furthest_;
};

}  // namespace

std::optional<std::string> find_violation(const history& all) {
    std::map<std::string, std::vector<step>> by_key;
    for (const operation& op : all) {
        if (op.how != ending::not_run) add_steps(op, by_key);
    }
    for (const auto& [key, steps] : by_key) {
        if (const auto why = search{steps}.run()) return "key " + key + ": " + *why;
    }
    return std::nullopt;
}

}  // namespace valkeyxx::histories
