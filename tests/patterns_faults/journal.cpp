#include "patterns_faults/journal.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace valkeyxx::patterns_faults {

namespace {
// It divides the size of a page: SIGKILL can end a write between two pages.
constexpr std::size_t line_bytes = 128;
}  // namespace

std::int64_t now_us() {
    return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::microseconds{1};
}

std::string event::text() const {
    std::string line = std::to_string(time_us) + ' ' + std::to_string(worker) + ' ' + what;
    for (const std::int64_t number : numbers) line += ' ' + std::to_string(number);
    return line;
}

journal::journal(std::string path, int worker)
    : path_{std::move(path)},
      worker_{worker},
      file_{::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600)} {
    if (file_.get() < 0) throw std::system_error{errno, std::generic_category(), "cannot open " + path_};
}

void journal::record(std::string_view what, std::initializer_list<std::int64_t> numbers) const {
    std::string line = event{now_us(), worker_, std::string{what}, numbers}.text();
    if (line.size() >= line_bytes) throw std::length_error{"too long for the journal: " + line};
    line.resize(line_bytes, ' ');
    line.back() = '\n';
    if (std::cmp_not_equal(::write(file_.get(), line.data(), line_bytes), line_bytes)) {
        throw std::system_error{errno, std::generic_category(), "cannot write to " + path_};
    }
}

const history& journal::read() {
    std::ifstream file{path_};
    file.seekg(static_cast<std::streamoff>(events_.size() * line_bytes));
    for (std::string line(line_bytes, ' '); file.read(line.data(), line_bytes);) {
        std::istringstream words{line};
        event& next = events_.emplace_back();
        words >> next.time_us >> next.worker >> next.what;
        for (std::int64_t number = 0; words >> number;) next.numbers.push_back(number);
    }
    return events_;
}

}  // namespace valkeyxx::patterns_faults
