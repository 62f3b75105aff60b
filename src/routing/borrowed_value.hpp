// Puts a borrowed value into its request: see detail::caller_memory.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "resp/encoder.hpp"

#include <valkeyxx/detail/caller_memory.hpp>

namespace valkeyxx::routing {

/// The request is head(), header(), the value, and tail().
class around_value {
  public:
    around_value(std::string_view request, const detail::caller_memory& memory) noexcept
        : request_{request}, memory_{memory} {
        resp::put_count(header_.data(), '$', memory.value.size());
    }

    [[nodiscard]] std::string_view head() const { return request_.substr(0, memory_.at); }
    [[nodiscard]] std::string_view header() const { return {header_.data(), resp::count_size(memory_.value.size())}; }
    [[nodiscard]] std::string_view tail() const { return request_.substr(memory_.at + resp::count_size(0)); }

  private:
    std::string_view request_;
    const detail::caller_memory& memory_;
    std::array<char, resp::count_size(UINT64_MAX)> header_{};
};

}  // namespace valkeyxx::routing
