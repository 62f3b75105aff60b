// The input and the signals of the terminal at which the prompt runs.
#pragma once

#include <cstdint>
#include <deque>

namespace valkeyxx::cli::prompt {

/// For a cancel_scope: whether Ctrl-C was pressed since terminal::take_interrupt().
struct interrupt_token {
    [[nodiscard]] static bool stop_requested() noexcept;
};

/// While it exists, Ctrl-C does not end the program. The modes of the terminal are restored by the destructor, and
/// before a signal ends or suspends the program. There can only be one.
class terminal {
  public:
    enum class event : std::uint8_t { input, interrupt, resized, resumed, end };

    /// Throws std::system_error.
    terminal();
    terminal(const terminal&) = delete;
    terminal& operator=(const terminal&) = delete;
    ~terminal();

    event wait();
    /// The next byte, after event::input.
    char take();
    /// Input that has arrived and was not taken, as after pasting. Does not wait.
    const std::deque<char>& typed_ahead();
    /// Whether there is such input, or it comes as soon as the next piece of a paste would.
    bool has_more_pasted();
    /// Also drops the rest of a paste that is still arriving. Returns whether there was more than line ends.
    bool drop_input();
    /// Whether Ctrl-C was pressed since the last call. It drops what was typed ahead.
    bool take_interrupt();

  private:
    bool read_more(int milliseconds);

    std::deque<char> pending_;
    bool has_ended_ = false;
};

}  // namespace valkeyxx::cli::prompt
