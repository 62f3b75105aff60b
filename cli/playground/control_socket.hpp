// How `valkeyxx playground FAULT` reaches a running playground of the same user.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "cli/playground/faults.hpp"
#include "cli/system/native.hpp"

namespace valkeyxx::cli::playground {

class control_socket {
  public:
    /// `port` is the first one in the playground's URL. Throws std::system_error.
    explicit control_socket(std::uint16_t port);

    /// Readable when a request waits.
    [[nodiscard]] int descriptor() const { return listener_.descriptor(); }
    /// Answers a waiting request with what `run` returns or throws.
    void answer(const std::function<std::string(const fault_words&)>& run);

  private:
    system::private_listener listener_;
};

/// Waits for the answer. Throws std::runtime_error if there is no such playground, or the fault has failed.
std::string ask_playground(std::uint16_t port, const fault_words& words);

}  // namespace valkeyxx::cli::playground
