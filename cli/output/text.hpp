// Formats text from outside (keys, messages, names, errors of servers) for each kind of output.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace valkeyxx::cli {

/// Writes to stderr. While nobody reads it, see wait_for_reader().
void write_error(std::string_view text);

/// Writes a sentence to stderr, after the program's name. It stays on one line, whatever it quotes.
void complain(std::string_view sentence);

bool prints_to_terminal();

/// Data for a result that is not JSON: its bytes. On a terminal it is quoted like in valkey-cli if it contains
/// characters that would control the terminal.
std::string result_text(std::string_view data);

/// In quotes, escaped like in valkey-cli.
std::string quoted_text(std::string_view data);

/// Whether some reader of lines would end a line or a name within this text.
bool has_line_end(std::string_view text);

/// The name of a key on one line of a result that is not JSON: its bytes, or quoted if it has a line end. On a terminal
/// it is quoted unless the prompt would read it as this one word.
std::string name_text(std::string_view name);

/// One word for a shell. Control characters are shown as escapes, which the shell does not read.
std::string shell_word(std::string_view word);

/// Any bytes as a JSON string, like `exec --json`.
std::string json_text(std::string_view data);

/// One line, with its end. Bytes that are not valid UTF-8 are replaced.
std::string json_line(const nlohmann::ordered_json& all);

}  // namespace valkeyxx::cli
