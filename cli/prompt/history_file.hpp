// The file that keeps typed lines for later prompts.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace valkeyxx::cli::prompt {

/// Only its owner can read it. Several prompts can use it at once. A failure is reported on stderr, once; after that
/// the object does nothing.
class history_file {
  public:
    static constexpr std::size_t kept_lines = 1000;

    /// Opens VALKEYXX_HISTFILE, or ~/.valkeyxx_history.
    history_file();
    history_file(const history_file&) = delete;
    history_file& operator=(const history_file&) = delete;
    ~history_file();

    /// Returns the last lines, and removes older ones from the file.
    std::vector<std::string> load();
    void add(const std::string& line);

  private:
    void append(const std::string& text);
    void give_up(int why);
    void close();

    std::string path_;
    int fd_ = -1;
};

}  // namespace valkeyxx::cli::prompt
