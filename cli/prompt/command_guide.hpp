// Completions, hints and help, from what a server tells about its commands. No I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/prompt/syntax.hpp"
#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

struct completion {
    std::string addition{};  ///< what all candidates add to the line; with a space if there is only one
    std::vector<std::string> candidates{};
};

/// No text that it returns can control a terminal.
class command_guide {
  public:
    /// Knows the commands of the prompt itself.
    command_guide();
    /// Adds the reply to COMMAND DOCS.
    void add_docs(reply_view docs);
    /// Adds the reply to COMMAND, for servers that have no more than that.
    void add_names(reply_view commands);

    /// For the last word of the line, in the case in which it was begun.
    [[nodiscard]] completion complete(std::string_view line) const;
    /// The text to show after the line: the arguments that can follow.
    [[nodiscard]] std::string hint(std::string_view line) const;
    /// About a command or "@group"; without words, about the prompt.
    [[nodiscard]] std::string help(word_span topic) const;

  private:
    struct entry {
        syntax arguments{};
        std::string summary{};
        std::string group{};
    };

    void add_entry(std::string_view name, reply_view doc);
    [[nodiscard]] syntax expected_after(word_span words) const;
    [[nodiscard]] syntax names_after(const std::string& prefix) const;

    std::map<std::string, entry> commands_;  // "GET", "CONFIG", "CONFIG GET"
};

}  // namespace valkeyxx::cli::prompt
