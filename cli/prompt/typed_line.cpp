#include "cli/prompt/typed_line.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "cli/pipe/command_line.hpp"

namespace valkeyxx::cli::prompt {

namespace {

// Lower case, with one space before and after each word, also within scripts.
std::string searchable(std::string_view text) {
    std::string all = " ";
    for (const char c : text) {
        if (std::string_view{" \t\r\n\v\f\"'(),"}.find(c) == std::string_view::npos) {
            all += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        } else if (all.back() != ' ') {
            all += ' ';
        }
    }
    return all + ' ';
}

bool names_secret(const std::string& text) {
    const auto has = [&text](std::initializer_list<std::string_view> parts) {
        return std::ranges::any_of(parts, [&text](std::string_view part) { return text.contains(part); });
    };
    if (has({" auth ", " auth2 ", " setuser ", " module load", " password ", "password="})) return true;
    if (text.find('@', text.find("://")) != std::string::npos) return true;
    if (has({" acl "}) && has({" >", " <", " #", " !"})) return true;
    const bool may_configure = has({"config ", "configset ", " sentinel "}) && !text.starts_with(" config get ");
    return may_configure && has({"pass", "auth", "secret", "token", "-key ", "_key "});
}

}  // namespace

typed_line::typed_line(std::string_view text) : unquoted_{text} {
    const auto first = text.find_first_not_of(" \t");
    if (first == std::string_view::npos || text[first] == '#') return;
    if (const auto flaw = split_line(unquoted_.data(), unquoted_.data() + unquoted_.size(), words_)) flaw_ = flaw->what;
    if (words_.size() < 2) return;
    std::uint64_t count = 0;
    const char* const end = words_[0].data() + words_[0].size();
    if (std::from_chars(words_[0].data(), words_[0].data() + words_[0].size(), count).ptr != end || count == 0) return;
    runs_ = count;
    words_.erase(words_.begin());
}

bool may_have_secret(std::string_view line) {
    const typed_line typed{line};
    std::string unescaped;
    for (const std::string_view word : typed.words()) unescaped.append(word).append(" ");
    return names_secret(searchable(line)) || names_secret(searchable(unescaped));
}

}  // namespace valkeyxx::cli::prompt
