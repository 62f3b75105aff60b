// A link of limited bandwidth that the replies of all nodes share.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string_view>
#include <thread>

#include "testing/proxy/link_filter.hpp"

namespace valkeyxx::bench::large {

/// Pieces cross it in the order of their arrival, so replies that are sent at the same time slow each other down.
class slow_link {
  public:
    explicit slow_link(std::size_t megabits_a_second) : megabits_a_second_{megabits_a_second} {}

    /// For proxies that end before this object.
    testing::link_filters filters() {
        return [this](std::uint16_t /*port*/) { return std::make_unique<filter>(*this); };
    }

  private:
    using clock = std::chrono::steady_clock;

    class filter final : public testing::link_filter {
      public:
        explicit filter(slow_link& link) : link_{link} {}

        output from_server(std::string_view bytes) override {
            std::this_thread::sleep_until(link_.arrival_of(bytes.size()));
            return link_filter::from_server(bytes);
        }

      private:
        slow_link& link_;
    };

    clock::time_point arrival_of(std::size_t bytes) {
        const std::chrono::nanoseconds takes{bytes * 8000 / megabits_a_second_};
        const std::lock_guard guard{mutex_};
        return free_at_ = std::max(free_at_, clock::now()) + takes;
    }

    std::size_t megabits_a_second_;
    std::mutex mutex_;
    clock::time_point free_at_;
};

}  // namespace valkeyxx::bench::large
