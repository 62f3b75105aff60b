#include "cli/output/date.hpp"

#include <cstdint>

namespace valkeyxx::cli {

namespace {

// @param parts  of a second, a power of ten
std::string with_fraction(std::int64_t count, std::int64_t parts) {
    const std::string fraction = std::to_string(parts + count % parts);
    return std::to_string(count / parts) + "." + fraction.substr(1);
}

}  // namespace

std::string date_of(std::chrono::system_clock::time_point when) {
    const auto all = std::chrono::duration_cast<std::chrono::microseconds>(when.time_since_epoch());
    return with_fraction(all.count(), 1'000'000);
}

std::string date_of(std::chrono::steady_clock::time_point then) {
    const auto ago = std::chrono::steady_clock::now() - then;
    const auto date = std::chrono::system_clock::now() - std::chrono::duration_cast<std::chrono::milliseconds>(ago);
    return with_fraction(std::chrono::duration_cast<std::chrono::milliseconds>(date.time_since_epoch()).count(), 1000);
}

}  // namespace valkeyxx::cli
