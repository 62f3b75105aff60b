#include "commands/modules/json_updates.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>

#include "commands/arguments.hpp"
#include "commands/modules/json_path.hpp"

namespace valkeyxx::detail {
namespace {

// Two different paths of such steps never select the same value.
bool is_fixed(const json_step& step) noexcept {
    return step.name || step.index >= 0;
}

// Equal for steps whose writes may remove the same paths, such as any two filters.
std::string shape_of(const json_step& step) {
    std::string shape{'\0', static_cast<char>(step.is), is_fixed(step) ? '=' : '~'};
    if (step.index) return shape + std::to_string(*step.index);
    return step.is == json_step::kind::filter ? shape : shape.append(step.name.value_or(step.in_brackets));
}

// The updates of one document so far. Of those with the same shape, it keeps the last.
class earlier_updates {
  public:
    struct update {
        std::size_t number;
        std::vector<json_step> steps;
        std::string_view json;
    };

    void add(update made) {
        std::string shape;
        for (const json_step& step : made.steps) shape += shape_of(step);
        const bool has_fixed_path = std::ranges::all_of(made.steps, is_fixed);
        (has_fixed_path ? fixed_ : others_).insert_or_assign(std::move(shape), std::move(made));
    }

    // Throws if it is surely gone.
    void check_path_of(const update& later) const {
        for (const update* earlier : candidates_for(later)) {
            if (surely_removes_path(earlier->steps, earlier->json, later.steps)) {
                const std::string why = "update " + std::to_string(earlier->number) +
                                        " of json_mset removes the path of update " + std::to_string(later.number) +
                                        ": leave one out, or put both values into one";
                refuse(why.c_str());
            }
            if (may_select_parent(earlier->steps, later.steps)) return;  // it may have restored the path
        }
    }

  private:
    // The last one first.
    [[nodiscard]] std::vector<const update*> candidates_for(const update& later) const {
        std::vector<const update*> all;
        all.reserve(others_.size());
        for (const auto& [shape, one] : others_) all.push_back(&one);
        std::string parent;
        for (const json_step& step : later.steps) {
            if (step.index && !is_fixed(step)) {  // from the end: it may be any element
                for (auto it = fixed_.lower_bound(parent); it != fixed_.end() && it->first.starts_with(parent); ++it)
                    all.push_back(&it->second);
                break;
            }
            if (const auto found = fixed_.find(parent); found != fixed_.end()) all.push_back(&found->second);
            if (!is_fixed(step)) break;
            parent += shape_of(step);
        }
        std::ranges::sort(all, std::greater{}, &update::number);
        return all;
    }

    std::map<std::string, update> fixed_;
    std::map<std::string, update> others_;
};

struct updated_document {
    std::size_t first = 0;                   // updates before this one are overwritten by it
    commands::json_update* whole = nullptr;  // while the document is the only update that is sent for its key
    earlier_updates earlier;
};

}  // namespace

std::vector<commands::json_update> checked_updates(const std::vector<commands::json_update>& updates) {
    std::unordered_map<std::string_view, updated_document> documents;
    for (std::size_t i = 0; i < updates.size(); ++i) {
        if (updates[i].path == "$") documents[updates[i].key].first = i;
    }
    std::vector<commands::json_update> sent;
    sent.reserve(updates.size());  // `documents` points into it
    for (std::size_t i = 0; i < updates.size(); ++i) {
        const commands::json_update& update = updates[i];
        updated_document& document = documents[update.key];
        if (i < document.first) continue;
        if (update.path == "$") {
            document.whole = &sent.emplace_back(update);
            continue;
        }
        earlier_updates::update next{.number = i + 1, .steps = json_steps(update.path), .json = update.json};
        if (document.whole != nullptr) {
            if (set_in_text(document.whole->json, next.steps, update.json)) continue;
            document.earlier.add({.number = document.first + 1, .steps = {}, .json = document.whole->json});
            document.whole = nullptr;
        }
        document.earlier.check_path_of(next);
        sent.push_back(update);
        document.earlier.add(std::move(next));
    }
    return sent;
}

}  // namespace valkeyxx::detail
