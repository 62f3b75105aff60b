#include <valkeyxx/strings.hpp>

#include <cstddef>
#include <functional>

namespace valkeyxx::detail {

void text_list::add_to_many(std::string_view text) {
    if (size_ == few) many_.assign(few_.begin(), few_.end());
    many_.push_back(text);
    ++size_;
}

void text_list::add_copy(std::string_view text) {
    if (text.empty()) return add(std::string_view{""});
    const std::size_t used = copies_.size();
    if (text.size() > copies_.capacity() - used) grow(2 * used + text.size());
    copies_ += text;
    add(std::string_view{copies_}.substr(used));
}

// A string of this capacity is on the heap, so the swap does not move its characters.
void text_list::grow(std::size_t capacity) {
    std::string larger;
    larger.reserve(capacity);
    larger += copies_;
    const char* const begin = copies_.data();
    for (std::string_view& text : std::span{size_ <= few ? few_.data() : many_.data(), size_}) {
        const bool is_copy = !std::less{}(text.data(), begin) && std::less{}(text.data(), begin + copies_.size());
        if (is_copy) text = {larger.data() + (text.data() - begin), text.size()};
    }
    copies_.swap(larger);
}

void text_list::add(std::initializer_list<std::pair<argument, argument>> list) {
    reserve(2 * list.size());
    for (const auto& [key, value] : list) {
        add(key);
        add(value);
    }
}

}  // namespace valkeyxx::detail
