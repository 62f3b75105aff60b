#include "cli/doctor/rules/fields.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "cli/common/split.hpp"

namespace valkeyxx::cli::doctor {

fields fields::read(std::string_view text, std::string_view separators, char sign) {
    fields all;
    for (const auto part : parts_of(text, separators)) {
        if (const auto at = part.find(sign); at != std::string_view::npos)
            all.add(part.substr(0, at), part.substr(at + 1));
    }
    all.sort();
    return all;
}

fields fields::of_map(reply_view map) {
    fields all;
    auto at = map.begin();
    for (std::size_t left = map.size() / 2; left > 0; --left) {
        const auto name = (*at++).text();
        all.add(name, (*at++).text());
    }
    all.sort();
    return all;
}

void fields::add(std::string_view name, std::string_view value) {
    const auto append = [this](std::string_view part) { return static_cast<std::uint32_t>(text_.append(part).size()); };
    entries_.push_back({.name = append(""), .value = append(name), .end = append(value)});
}

void fields::sort() {
    const auto by_name = [this](const entry& one) { return name_of(one); };
    std::ranges::stable_sort(entries_, {}, by_name);
    entries_.erase(
        std::unique(entries_.begin(), entries_.end(), [&](auto a, auto b) { return by_name(a) == by_name(b); }),
        entries_.end());
    entries_.shrink_to_fit();
    text_.shrink_to_fit();
}

std::string_view fields::name_of(const entry& one) const {
    return std::string_view{text_}.substr(one.name, one.value - one.name);
}

std::string fields::value_of(const entry& one) const {
    return text_.substr(one.value, one.end - one.value);
}

std::vector<fields::entry>::const_iterator fields::first_from(std::string_view name) const {
    return std::ranges::lower_bound(entries_, name, {}, [this](const entry& one) { return name_of(one); });
}

bool fields::has(std::string_view name) const {
    const auto found = first_from(name);
    return found != entries_.end() && name_of(*found) == name;
}

std::string fields::text(std::string_view name) const {
    const auto found = first_from(name);
    return found != entries_.end() && name_of(*found) == name ? value_of(*found) : "";
}

double fields::number(std::string_view name) const {
    const double parsed = std::strtod(text(name).c_str(), nullptr);
    return std::abs(parsed) < 1e18 ? parsed : 0;
}

std::vector<std::pair<std::string, std::string>> fields::starting_with(std::string_view start) const {
    std::vector<std::pair<std::string, std::string>> found;
    for (auto at = first_from(start); at != entries_.end() && name_of(*at).starts_with(start); ++at) {
        found.emplace_back(name_of(*at).substr(start.size()), value_of(*at));
    }
    return found;
}

}  // namespace valkeyxx::cli::doctor
