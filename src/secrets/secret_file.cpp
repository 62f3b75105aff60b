#include "secrets/secret_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <string_view>
#include <system_error>
#include <utility>

namespace valkeyxx::secrets {
namespace {

constexpr std::size_t largest_file = 64 * 1024;

class open_file {
  public:
    explicit open_file(const std::string& path) noexcept
        : fd_{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)} {}
    open_file(const open_file&) = delete;
    open_file& operator=(const open_file&) = delete;
    ~open_file() {
        if (fd_ >= 0) ::close(fd_);
    }

    /// Negative: it could not be opened, and errno says why.
    [[nodiscard]] int fd() const noexcept { return fd_; }

  private:
    int fd_;
};

error unusable(std::string why) {
    return {errc::invalid_argument, std::move(why)};
}

result<std::string> bytes_of(const std::string& path) {
    const auto failed = [] { return unusable(std::generic_category().message(errno)); };
    const open_file file{path};
    struct stat status {};
    if (file.fd() < 0 || ::fstat(file.fd(), &status) != 0) return failed();
    if (S_ISDIR(status.st_mode)) return unusable("it is a directory; name the file in it");
    if (!S_ISREG(status.st_mode)) return unusable("it is not a regular file, so it cannot be read again and again");
    std::string all;
    std::array<char, 4096> part;
    while (all.size() <= largest_file) {
        const ssize_t got = ::read(file.fd(), part.data(), part.size());
        if (got == 0) return all;
        if (got > 0) {
            all.append(part.data(), static_cast<std::size_t>(got));
        } else if (errno != EINTR) {
            return failed();
        }
    }
    return unusable("it is larger than 64 KiB; it must contain only the value");
}

result<std::string> only_line_of(std::string_view text) {
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF")) {
        return unusable("it is in UTF-16; save it as UTF-8");
    }
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
    // An empty password would mean that the client does not authenticate.
    if (text.empty()) return unusable("it is empty");
    if (text.find_first_of("\r\n") != std::string_view::npos) {
        return unusable("it has several lines; it must contain only the value");
    }
    return std::string{text};
}

}  // namespace

result<std::string> read_secret(const std::string& option, const std::string& path) {
    const auto bytes = bytes_of(path);
    auto line = bytes ? only_line_of(*bytes) : bytes;
    if (line) return line;
    return unusable(option + " \"" + path + "\" cannot be used: " + line.error().text());
}

}  // namespace valkeyxx::secrets
