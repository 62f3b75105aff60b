// What the C++17 files of the program see. It includes no header of valkeyxx.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

/// Its functions throw a std::exception if they fail.
class visit_counter {
  public:
    explicit visit_counter(const std::string& url);
    ~visit_counter();

    /// Returns the number of this visit.
    std::int64_t count(const std::string& page);

  private:
    struct state;
    std::unique_ptr<state> state_;
};
