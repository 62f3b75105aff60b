// The file or pipe that commands come from.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace valkeyxx::cli {

class pipe_input {
  public:
    /// "-" is stdin. Waits for a writer if the path is a named pipe. Throws std::system_error.
    explicit pipe_input(const std::string& path);
    pipe_input(const pipe_input&) = delete;
    pipe_input& operator=(const pipe_input&) = delete;
    ~pipe_input();

    [[nodiscard]] int descriptor() const noexcept { return fd_; }
    /// The name of the input in messages.
    [[nodiscard]] const std::string& name() const noexcept { return name_; }
    /// How many bytes there are to read; nullopt for a pipe.
    [[nodiscard]] std::optional<std::uint64_t> size() const noexcept { return size_; }
    [[nodiscard]] bool is_terminal() const;
    /// Returns how many bytes were read; 0 at the end; nullopt if there are none now. Throws std::system_error.
    std::optional<std::size_t> read(std::span<char> into);
    /// The same, but throws std::runtime_error if there are none now.
    std::size_t read_now(std::span<char> into);

  private:
    [[noreturn]] void fail(const char* doing, int why) const;

    std::string name_;
    int fd_;
    std::optional<std::uint64_t> size_{};
};

}  // namespace valkeyxx::cli
