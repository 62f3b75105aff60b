#include <valkeyxx/argument.hpp>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/annotated_atomic.hpp"
#include "resp/number.hpp"

namespace valkeyxx {

// Not a std::shared_ptr, whose code every program would compile for each argument.
struct argument::shared_text {
    std::string text;
    base::annotated_atomic<std::size_t> owners{1};
};

void argument::own(std::string text) {
    owned_ = new shared_text{std::move(text)};
    text_ = owned_->text.data();
    size_ = owned_->text.size();
}

void argument::share(shared_text* text) noexcept {
    ++text->owners.plain();
}

void argument::release(shared_text* text) noexcept {
    if (text->owners.fetch_sub(1) == 1) delete text;
}

argument& argument::operator=(const argument& other) noexcept {
    argument copy{other};
    text_ = copy.text_;
    size_ = copy.size_;
    digits_ = copy.digits_;
    std::swap(owned_, copy.owned_);
    return *this;
}

void argument::take(std::string_view digits) noexcept {
    std::copy(digits.begin(), digits.end(), digits_.begin());
    size_ = digits.size();
}

void argument::write(std::int64_t n) noexcept {
    size_ = static_cast<std::size_t>(resp::put_integer(digits_.data(), n) - digits_.data());
}

void argument::write(std::uint64_t n) noexcept {
    size_ = static_cast<std::size_t>(resp::put_decimal(digits_.data(), n) - digits_.data());
}

void argument::write(double n) noexcept {
    std::array<char, resp::max_real_size> text;
    take({text.data(), resp::put_real(text.data(), n)});
}

// 1.1F becomes "1.1", not "1.100000023841858". Replies are parsed as a double first. In rare cases that rounds to
// another float; then the longer text is sent.
void argument::write(float n) noexcept {
    std::array<char, resp::max_real_size> text;
    const std::string_view shortest{text.data(), std::to_chars(text.data(), text.data() + text.size(), n).ptr};
    const auto read = std::isfinite(n) ? resp::parse_real(shortest) : std::nullopt;
    if (read && static_cast<float>(*read) == n) {
        take(shortest);
    } else {
        write(static_cast<double>(n));
    }
}

}  // namespace valkeyxx
