// The terminal while top fills it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/common/signal_wait.hpp"
#include "cli/top/view.hpp"

namespace valkeyxx::cli::top {

/// What the environment says of the terminal; nullopt unless stdin and stdout are one that can move its cursor. Call
/// this while the program has only one thread.
std::optional<abilities> terminal_abilities();

/// The terminal gets its contents and settings back with the end of this object, at Ctrl-Z, and if a signal ends the
/// program. There can be only one object.
class screen {
  public:
    /// `main_thread` is woken when needs_drawing() has something to do.
    screen(abilities of_terminal, signal_wait& main_thread);
    screen(const screen&) = delete;
    screen& operator=(const screen&) = delete;
    ~screen();

    /// Suspends the program after Ctrl-Z. Returns true after that, and if the size has changed.
    static bool needs_drawing();
    [[nodiscard]] static window size();
    /// Does nothing while the program is in the background.
    void draw(const std::vector<text_line>& lines) const;

    /// A descriptor to wait for; -1 in the background.
    [[nodiscard]] static int keyboard();
    /// nullopt if the terminal is gone.
    static std::optional<std::string> read_keys();

  private:
    abilities abilities_;
};

}  // namespace valkeyxx::cli::top
