#include "routing/request_text.hpp"

#include <cstdint>

#include "command_core/keys.hpp"
#include "resp/request_words.hpp"

namespace valkeyxx::routing {

std::vector<std::string_view> words_of(std::string_view requests, std::size_t nth) {
    std::size_t at = 0;
    for (std::size_t i = 0;; ++i) {
        std::vector<std::string_view> words(resp::read_header(requests, at));
        for (std::string_view& word : words) word = resp::read_word(requests, at);
        if (i == nth) return words;
    }
}

std::optional<std::string_view> only_key_of(const listed_command& command, std::string_view request) noexcept {
    if (command.keys.size() != 1 || command.id == command_id::raw) return std::nullopt;
    const key_spec& keys = command.keys[0];
    if (keys.begin.how != key_begin::kind::index || keys.begin.from != std::int16_t{command.words} ||
        keys.extent.how != key_extent::kind::range || keys.extent.last != 0) {
        return std::nullopt;
    }
    std::size_t at = 0;
    if (resp::read_header(request, at) <= command.words) return std::nullopt;
    at += command.head.size();
    const std::size_t length = resp::read_header(request, at);
    return std::string_view{request.data() + at, length};
}

std::size_t request_size(std::string_view requests) {
    std::size_t at = 0;
    for (std::size_t words = resp::read_header(requests, at); words != 0; --words) resp::read_word(requests, at);
    return at;
}

const listed_command* listed(const std::vector<std::string_view>& words) noexcept {
    return find_command(words[0], words.size() > 1 ? words[1] : std::string_view{});
}

const listed_command* first_listed(std::string_view requests) noexcept {
    std::size_t at = 0;
    const std::size_t words = resp::read_header(requests, at);
    const std::string_view name = resp::read_word(requests, at);
    return find_command(name, words > 1 ? resp::read_word(requests, at) : std::string_view{});
}

std::string_view name_in(const std::vector<std::string_view>& words) noexcept {
    const listed_command* const known = listed(words);
    return known != nullptr ? known->name : words[0];
}

std::vector<std::string_view> queued_in(std::string_view transaction) {
    std::vector<std::string_view> queued;
    std::string_view rest = transaction.substr(request_size(transaction));  // after MULTI
    for (std::size_t size = 0; (size = request_size(rest)) != rest.size(); rest.remove_prefix(size)) {
        queued.push_back(rest.substr(0, size));
    }
    return queued;
}

}  // namespace valkeyxx::routing
