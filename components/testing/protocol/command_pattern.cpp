#include <valkeyxx/testing/command_pattern.hpp>

#include <cstddef>
#include <exception>
#include <stdexcept>
#include <utility>

#include "testing/protocol/request_reader.hpp"
#include "testing/protocol/words.hpp"

#include <valkeyxx/print.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::testing {
namespace {

// The words keep their backslashes.
command_words split_pattern(std::string_view text) {
    command_words words(1);
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == ' ') {
            words.emplace_back();
            continue;
        }
        words.back() += text[i];
        if (text[i] == '\\' && i + 1 < text.size()) words.back() += text[++i];
    }
    std::erase(words, "");
    return words;
}

// After a mismatch, only the last star takes one more byte, so no pattern needs exponential time.
bool matches_glob(std::string_view glob, std::string_view word) {
    std::size_t g = 0;
    std::size_t after_star = std::string_view::npos;
    std::size_t star_end = 0;  // in the word
    for (std::size_t w = 0; w < word.size();) {
        const std::size_t literal = g + 1 < glob.size() && glob[g] == '\\' ? g + 1 : g;
        if (g < glob.size() && glob[g] == '*') {
            after_star = ++g;
            star_end = w;
        } else if (g < glob.size() && (glob[g] == '?' || glob[literal] == word[w])) {
            g = literal + 1;
            ++w;
        } else if (after_star != std::string_view::npos) {
            g = after_star;
            w = ++star_end;
        } else {
            return false;
        }
    }
    return glob.find_first_not_of('*', g) == std::string_view::npos;
}

}  // namespace

command_pattern::command_pattern(const encoded_command& typed) {
    request_reader reader;
    std::string room;
    reader.feed(valkeyxx::detail::whole_request(typed.bytes(), typed.memory(), room));
    auto wanted = reader.next();
    if (!wanted) throw std::invalid_argument{"the command for a pattern is empty: it may have been moved from"};
    text_ = command_text(*wanted);
    name_ = in_upper_case(wanted->front());
    const std::size_t ignored = blocking_time_at(*wanted);
    accepts_ = [all = *std::move(wanted), name = name_, ignored](const command_words& words) {
        if (words.size() != all.size() || in_upper_case(words[0]) != name) return false;
        for (std::size_t i = 1; i < words.size(); ++i) {
            if (i != ignored && words[i] != all[i]) return false;
        }
        return true;
    };
}

command_pattern::command_pattern(std::string_view text) : text_{to_line(text)} {
    command_words globs = split_pattern(text);
    if (globs.empty()) throw std::invalid_argument{"the pattern is empty: write \"*\" to match any command"};
    name_ = in_upper_case(globs[0]);
    accepts_ = [all = std::move(globs), name = name_](const command_words& words) {
        if (words.size() < all.size() || !matches_glob(name, in_upper_case(words[0]))) return false;
        for (std::size_t i = 1; i < all.size(); ++i) {
            if (!matches_glob(all[i], words[i])) return false;
        }
        return true;
    };
}

command_pattern::command_pattern(std::string description, std::function<bool(const command_words&)> accepts)
    : text_{std::move(description)}, accepts_{std::move(accepts)} {
    if (!accepts_) throw std::invalid_argument{"the pattern \"" + text_ + "\" has an empty function"};
}

bool command_pattern::matches(const command_words& words) const {
    if (words.empty()) return false;
    // A pattern for scripts means those of the user.
    if ((is_upkeep(words) || frames_transaction(words)) && (in_upper_case(words[0]) != name_ || name_ == "EVAL"))
        return false;
    // A call by digest is presented with the text of its script.
    if (name_.starts_with("EVALSHA") && is_any_of(words, {"EVAL", "EVAL_RO"}) && words.size() > 1) {
        command_words by_digest = words;
        by_digest[0].insert(4, "SHA");
        by_digest[1] = script{words[1]}.digest();
        return accepts_(by_digest);
    }
    try {
        return accepts_(words);
    } catch (const std::exception&) {
        return false;  // the user's function was written for other commands
    }
}

}  // namespace valkeyxx::testing
