// The version of the library. The build reads it from this file.
#pragma once

#include <string_view>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

/// Major.minor.patch, as in semantic versioning. Before 1.0, a release with another ABI has another minor version.
inline constexpr std::string_view version = "0.7.0";

}  // namespace valkeyxx
