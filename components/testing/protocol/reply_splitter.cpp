#include "testing/protocol/reply_splitter.hpp"

#include <utility>

#include "testing/protocol/words.hpp"

namespace valkeyxx::testing {

void reply_splitter::feed(std::string_view bytes) {
    buffer_.erase(0, begin_);
    at_ -= std::exchange(begin_, 0);
    buffer_.append(bytes);
}

std::optional<std::string_view> reply_splitter::next() {
    const std::string_view all = buffer_;
    while (missing_ > 0) {
        const auto end = all.find("\r\n", at_ + 1);
        if (end == std::string_view::npos) return std::nullopt;
        const char type = all[at_];
        const auto count = whole_number<std::uint32_t>(all.substr(at_ + 1, end - at_ - 1));
        at_ = end + 2;
        --missing_;
        if (!count) continue;  // also the nulls of RESP2
        const std::size_t size = *count;
        if (type == '$' || type == '!' || type == '=') at_ += size + 2;
        if (type == '*' || type == '~' || type == '>') missing_ += size;
        if (type == '%') missing_ += 2 * size;
        if (type == '|') missing_ += 2 * size + 1;  // attributes precede a value
    }
    if (at_ > all.size()) return std::nullopt;
    missing_ = 1;
    const std::size_t begin = std::exchange(begin_, at_);
    return all.substr(begin, at_ - begin);
}

std::string reply_splitter::take_rest() {
    std::string rest = buffer_.substr(begin_);
    *this = {};
    return rest;
}

}  // namespace valkeyxx::testing
