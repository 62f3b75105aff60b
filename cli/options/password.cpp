#include "cli/options/password.hpp"

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "base/secret_text.hpp"
#include "cli/common/text_file.hpp"

namespace valkeyxx::cli {

namespace {

// The terminal without echo. Ctrl-C is read as a character, so that the settings of the terminal are always restored.
class silent_terminal {
  public:
    silent_terminal() : fd_{::open("/dev/tty", O_RDWR | O_CLOEXEC)} {
        if (fd_ < 0 || ::tcgetattr(fd_, &before_) != 0) {
            if (fd_ >= 0) ::close(fd_);
            throw std::runtime_error{"there is no terminal to ask for a password; use --password-file FILE"};
        }
        termios silent = before_;
        silent.c_lflag &= ~static_cast<tcflag_t>(ECHO | ICANON | ISIG);
        ::tcsetattr(fd_, TCSAFLUSH, &silent);
    }
    silent_terminal(const silent_terminal&) = delete;
    silent_terminal& operator=(const silent_terminal&) = delete;
    ~silent_terminal() {
        ::tcsetattr(fd_, TCSAFLUSH, &before_);
        ::close(fd_);
    }

    void write(std::string_view text) const {
        while (!text.empty()) {
            const auto n = ::write(fd_, text.data(), text.size());
            if (n < 0 && errno == EINTR) continue;
            if (n <= 0) return;  // the user can type the password without the prompt, too
            text.remove_prefix(static_cast<std::size_t>(n));
        }
    }
    // Returns '\4' at the end of the input.
    [[nodiscard]] char read() const {
        char c = '\4';
        while (::read(fd_, &c, 1) < 0 && errno == EINTR) {
        }
        return c;
    }

  private:
    int fd_;
    termios before_{};
};

}  // namespace

std::string password_in(const std::string& file) try {
    constexpr std::size_t longest_line = std::size_t{64} * 1024;
    pipe_input input{file == "-" ? "./-" : file};  // stdin is for commands and values
    const std::string line = read_text(input, longest_line);
    const std::string subject = "the first line of the password file " + file;
    if (line.size() > longest_line) throw std::runtime_error{subject + " is longer than 64 KiB; is it the right file?"};
    const auto password = base::secret_in(line);
    if (!password) throw std::runtime_error{subject + " cannot be used: " + password.error().text()};
    return *password;
} catch (const std::system_error& failure) {
    throw std::runtime_error{"the password file " + file + " cannot be read: " + failure.code().message()};
}

std::string ask_for_password() {
    const silent_terminal terminal;
    terminal.write("Password: ");
    std::string typed;
    for (;;) {
        const char c = terminal.read();
        if (c == '\n' || c == '\r' || c == '\4') break;
        if (c == '\3') {
            terminal.write("\n");
            throw std::runtime_error{"interrupted"};
        }
        if (c == '\b' || c == '\x7F') {
            // Removes all bytes of the last UTF-8 character.
            while (!typed.empty() && (static_cast<unsigned char>(typed.back()) & 0xC0U) == 0x80U) typed.pop_back();
            if (!typed.empty()) typed.pop_back();
        } else {
            typed += c;
        }
    }
    terminal.write("\n");
    if (typed.empty()) throw std::runtime_error{"no password was given"};
    return typed;
}

}  // namespace valkeyxx::cli
