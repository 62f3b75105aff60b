// Parser of requests.
#include "testing/protocol/request_reader.hpp"

#include <charconv>
#include <cstdint>
#include <stdexcept>
#include <utility>

#include <valkeyxx/print.hpp>

namespace valkeyxx::testing {

void request_reader::feed(std::string_view bytes) {
    buffer_.erase(0, std::exchange(at_, 0));
    buffer_.append(bytes);
}

std::optional<std::vector<std::string>> request_reader::next() {
    while (count_.value_or(0) == 0) {  // servers ignore a request without words
        count_ = read_count('*', at_);
        if (!count_) return std::nullopt;
    }
    while (words_.size() < *count_) {
        std::size_t at = at_;
        const auto size = read_count('$', at);
        if (!size || buffer_.size() < at + *size + 2) return std::nullopt;
        words_.push_back(buffer_.substr(at, *size));
        at_ = at + *size + 2;
    }
    count_.reset();
    return std::exchange(words_, {});
}

// "*3\r\n" or "$5\r\n" at `at`, which moves behind it.
std::optional<std::size_t> request_reader::read_count(char mark, std::size_t& at) const {
    if (at == buffer_.size()) return std::nullopt;
    if (buffer_[at] == mark) {
        const auto end = buffer_.find("\r\n", at);
        if (end == std::string::npos) return std::nullopt;
        std::uint32_t count = 0;
        const char* const last = buffer_.data() + end;
        const auto parsed = std::from_chars(buffer_.data() + at + 1, last, count);
        if (parsed.ptr == last && parsed.ec == std::errc()) {
            at = end + 2;
            return count;
        }
    }
    throw std::runtime_error("not a request: " + to_line(buffer_.substr(at, 40)));
}

}  // namespace valkeyxx::testing
