#include "cli/prompt/history_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <system_error>

#include "cli/output/text.hpp"

namespace valkeyxx::cli::prompt {

namespace {

constexpr mode_t only_owner = S_IRUSR | S_IWUSR;

std::string history_path() {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    if (const char* const named = std::getenv("VALKEYXX_HISTFILE")) return named;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    const char* const home = std::getenv("HOME");
    return home == nullptr || *home == '\0' ? "" : std::string{home} + "/.valkeyxx_history";
}

}  // namespace

history_file::history_file() : path_{history_path()} {
    if (path_.empty()) return;
    fd_ = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK | O_NOCTTY, only_owner);
    struct stat facts {};
    if (fd_ < 0 || ::fstat(fd_, &facts) != 0) {
        give_up(errno);
    } else if (!S_ISREG(facts.st_mode)) {  // /dev/null
        close();
    } else if (facts.st_uid != ::geteuid() || ::fchmod(fd_, only_owner) != 0) {
        give_up(EPERM);
    }
}

history_file::~history_file() {
    close();
}

std::vector<std::string> history_file::load() {
    if (fd_ < 0) return {};
    std::ifstream file{path_};
    std::deque<std::string> last;
    std::size_t count = 0;
    for (std::string line; std::getline(file, line); ++count) {
        last.push_back(line);
        if (last.size() > kept_lines) last.pop_front();
    }
    // In place, since other prompts have it open. A file that cannot be shortened still works.
    if (count > 2 * kept_lines && ::ftruncate(fd_, 0) == 0) {
        std::string text;
        for (const std::string& line : last) text.append(line).append("\n");
        append(text);
    }
    return {last.begin(), last.end()};
}

void history_file::add(const std::string& line) {
    if (fd_ >= 0 && !line.contains('\n')) append(line + "\n");
}

void history_file::append(const std::string& text) {
    const auto written = ::write(fd_, text.data(), text.size());
    if (written < 0 || static_cast<std::size_t>(written) != text.size()) give_up(written < 0 ? errno : ENOSPC);
}

void history_file::give_up(int why) {
    complain("the history is not saved in " + path_ + ": " + std::generic_category().message(why) +
             "; set VALKEYXX_HISTFILE to a file of your own, or to nothing");
    close();
}

void history_file::close() {
    if (fd_ >= 0) ::close(fd_);
    fd_ = -1;
}

}  // namespace valkeyxx::cli::prompt
