// Reads a line from the user.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "cli/prompt/command_guide.hpp"
#include "cli/prompt/terminal.hpp"

namespace valkeyxx::cli::prompt {

class line_editor {
  public:
    line_editor() = default;
    line_editor(const line_editor&) = delete;
    line_editor& operator=(const line_editor&) = delete;
    virtual ~line_editor() = default;

    /// Returns the line without its end; nullopt at Ctrl-C and at the end of the input. Throws std::invalid_argument if
    /// the line would not be what the user has typed.
    virtual std::optional<std::string> read(const std::string& label) = 0;
    /// Adds the line to the history, if there is one.
    /// @param lasting  also for later prompts
    virtual void remember(const std::string& /*line*/, bool /*lasting*/) {}
};

/// With history, completion and hints. nullptr if the program was built without libedit, or stdout is not a terminal
/// that can move its cursor. The arguments must outlive the editor.
std::unique_ptr<line_editor> libedit_editor(terminal& keys, const command_guide& guide);

/// Leaves editing to the terminal, and writes the label to stderr.
std::unique_ptr<line_editor> plain_editor(terminal& keys);

}  // namespace valkeyxx::cli::prompt
