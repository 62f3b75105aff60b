#include "cli/doctor/rules/fields.hpp"

#include <cmath>
#include <cstdlib>

#include "cli/common/split.hpp"

namespace valkeyxx::cli::health {

fields fields::read(std::string_view text, std::string_view separators, char sign) {
    fields all;
    for (const auto part : parts_of(text, separators)) {
        if (const auto at = part.find(sign); at != std::string_view::npos)
            all.values_.emplace(part.substr(0, at), part.substr(at + 1));
    }
    return all;
}

fields fields::of_map(reply_view map) {
    fields all;
    auto at = map.begin();
    for (std::size_t left = map.size() / 2; left > 0; --left) {
        const auto name = (*at++).text();
        all.values_.emplace(name, (*at++).text());
    }
    return all;
}

std::string fields::text(std::string_view name) const {
    const auto found = values_.find(name);
    return found == values_.end() ? "" : found->second;
}

double fields::number(std::string_view name) const {
    const double parsed = std::strtod(text(name).c_str(), nullptr);
    return std::abs(parsed) < 1e18 ? parsed : 0;
}

std::vector<std::pair<std::string, std::string>> fields::starting_with(std::string_view start) const {
    std::vector<std::pair<std::string, std::string>> found;
    for (auto at = values_.lower_bound(start); at != values_.end() && at->first.starts_with(start); ++at) {
        found.emplace_back(at->first.substr(start.size()), at->second);
    }
    return found;
}

}  // namespace valkeyxx::cli::health
