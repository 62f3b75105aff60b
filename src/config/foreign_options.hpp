// URL options of other clients whose names differ from ours.
#pragma once

#include <span>
#include <string_view>

#include "config/url_options.hpp"

namespace valkeyxx::urls {

struct foreign_option {
    option theirs;          ///< without a function, its value is read like that of `ours`
    std::string_view ours;  ///< the name of the option or field that it sets
};

std::span<const foreign_option> foreign_options();

/// Why an option of another client, or of an earlier release, has no counterpart here; empty for all other options.
std::string_view why_without_counterpart(std::string_view name);

}  // namespace valkeyxx::urls
