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
        bool is_in_doubt = false;  // its own path may be gone
    };

    void add(update made) {
        std::string shape;
        for (const json_step& step : made.steps) shape += shape_of(step);
        const bool has_fixed_path = std::ranges::all_of(made.steps, is_fixed);
        if (!has_fixed_path && made.json.find_first_of("{[") != std::string_view::npos) (shape += '\0') += made.json;
        (has_fixed_path ? fixed_ : others_).insert_or_assign(std::move(shape), std::move(made));
    }

    // Throws if the path is surely gone.
    [[nodiscard]] bool may_remove_path_of(const update& later) const {
        bool may_be_restored = false;
        bool may_be_gone = false;
        for (const update* earlier : candidates_for(later)) {
            if (may_remove_path(earlier->steps, earlier->json, later.steps)) {
                if (!may_be_restored && surely_removes_path(earlier->steps, earlier->json, later.steps)) {
                    refuse_pair(*earlier, "removes the path", later);
                }
                may_be_gone = may_be_restored = true;
            } else if (may_remove_path(earlier->steps, "null", later.steps)) {  // it may write a parent
                if (surely_writes(*earlier) && surely_removes_path(earlier->steps, "null", later.steps)) break;
                may_be_restored = true;
            }
        }
        return may_be_gone;
    }

    // No tolerant_path() helps here: for valkey-json, a missing operand is an error of syntax.
    void require_operand(std::string_view path, const update& later) const {
        const std::vector<json_step> operand = json_steps(path);
        for (const update* earlier : candidates_for(later)) {
            if (may_remove_operand(earlier->steps, earlier->json, operand))
                refuse_pair(*earlier, "may remove an operand in the filter", later);
            if (surely_writes(*earlier) && may_remove_operand(earlier->steps, "{}", operand)) return;  // it has set it
        }
    }

  private:
    static void refuse_pair(const update& earlier, const char* does, const update& later) {
        const std::string why = "update " + std::to_string(earlier.number) + " of json_mset " + does + " of update " +
                                std::to_string(later.number) + ": change their order, or send them separately";
        refuse(why.c_str());
    }

    static bool surely_writes(const update& one) {
        return !one.is_in_doubt && std::ranges::all_of(one.steps, is_fixed);
    }

    // The last one first.
    [[nodiscard]] std::vector<const update*> candidates_for(const update& later) const {
        std::vector<const update*> all;
        all.reserve(others_.size());
        for (const auto& [shape, one] : others_) all.push_back(&one);
        const bool tests_root = std::ranges::any_of(
            later.steps, [](const json_step& step) { return step.condition.find('$') != std::string_view::npos; });
        std::string parent;
        for (const json_step& step : later.steps) {
            if (tests_root || !is_fixed(step)) {
                for (auto it = fixed_.lower_bound(parent); it != fixed_.end() && it->first.starts_with(parent); ++it)
                    all.push_back(&it->second);
                break;
            }
            if (const auto found = fixed_.find(parent); found != fixed_.end()) all.push_back(&found->second);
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

std::vector<commands::json_update> safe_updates(const std::vector<commands::json_update>& updates) {
    std::unordered_map<std::string_view, updated_document> documents;
    for (std::size_t i = 0; i < updates.size(); ++i) {
        if (updates[i].path == "$") documents[updates[i].key].first = i;
    }
    std::vector<commands::json_update> safe;
    safe.reserve(updates.size());  // `documents` points into it
    for (std::size_t i = 0; i < updates.size(); ++i) {
        const commands::json_update& update = updates[i];
        updated_document& document = documents[update.key];
        if (i < document.first) continue;
        if (update.path == "$") {
            document.whole = &safe.emplace_back(update);
            continue;
        }
        earlier_updates::update next{.number = i + 1, .steps = json_steps(update.path), .json = update.json};
        if (document.whole != nullptr) {
            if (set_in_text(document.whole->json, next.steps, update.json)) continue;
            document.whole->path.clear();  // also the root, but valkey-json then writes in place, as for a part
            document.earlier.add({.number = document.first + 1, .steps = {}, .json = document.whole->json});
            document.whole = nullptr;
        }
        for (const json_step& step : next.steps) {
            for (const std::string_view operand : operands_in(step.condition))
                document.earlier.require_operand(operand, next);
        }
        next.is_in_doubt = document.earlier.may_remove_path_of(next);
        safe.push_back({update.key, next.is_in_doubt ? tolerant_path(update.path) : update.path, update.json});
        document.earlier.add(std::move(next));
    }
    return safe;
}

}  // namespace valkeyxx::detail
