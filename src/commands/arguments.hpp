// Builds the arguments of a command: texts, numbers and options, in the order of the request.
//
//   arguments args{key};
//   args << "PX" << milliseconds_of(expiry);
//   return args.as<bool>(command_id::set, encoded_command::keys::first);
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <cstdint>
#include <forward_list>
#include <functional>
#include <span>
#include <string_view>
#include <utility>

#include <boost/container/small_vector.hpp>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/unix_time.hpp>

#include "commands/durations.hpp"

namespace valkeyxx::detail {

/// For arguments that every server would refuse or misunderstand.
[[noreturn]] inline void refuse(const char* why) {
    throw exception{error{errc::invalid_argument, why}};
}

/// Servers refuse times up to the beginning of 1970, or take it for "never". The next millisecond has passed as well.
inline std::int64_t end_of_life(unix_time at) noexcept {
    return std::max<std::int64_t>(1, at.milliseconds());
}

/// Collects the arguments of a command. Refers to texts, which must live until the command is created. Numbers are
/// stored in this object.
class arguments {
  public:
    template <class... Words>
        requires(!std::same_as<Words, arguments> && ...)
    explicit arguments(const Words&... words) {
        (void)(*this << ... << words);
    }
    arguments(arguments&& other) noexcept;
    arguments& operator=(arguments&&) = delete;
    ~arguments() = default;

    arguments& operator<<(std::string_view text) {
        words_.push_back(text);
        return *this;
    }
    arguments& operator<<(const char* text) { return *this << std::string_view{text}; }
    template <std::same_as<argument> Argument>  // exactly this type, since strings convert to it as well
    arguments& operator<<(const Argument& a) {
        return *this << a.text();
    }
    template <std::integral Number>
        requires(!std::same_as<Number, bool> && !std::same_as<Number, char>)
    arguments& operator<<(Number n) {
        return write(n);
    }
    /// In a form that the server reads: "inf" and "-inf", and no exponent that it does not support.
    arguments& operator<<(double n) { return write(n); }
    template <class Number>
    arguments& operator<<(exact<Number> n) {
        return write(Number{n});
    }
    arguments& operator<<(std::span<const std::string_view> texts) {
        for (std::string_view text : texts) *this << text;
        return *this;
    }
    /// Adds the word if the condition holds, for optional words.
    arguments& when(bool holds, std::string_view text) {
        if (holds) *this << text;
        return *this;
    }

    [[nodiscard]] std::size_t size() const noexcept { return words_.size(); }

    /// Valid until the next word is added.
    [[nodiscard]] std::span<const std::string_view> view() const noexcept { return {words_.data(), words_.size()}; }

    /// Creates the command.
    template <class R>
    [[nodiscard]] command<R> as(command_id id, encoded_command::keys where) const {
        return command<R>{std::in_place, id, view(), where};
    }

  private:
    static constexpr std::size_t longest_number = 32;
    using digit_block = std::array<char, 8 * longest_number>;

    template <class Number>
    arguments& write(Number n) {
        if (used_ + longest_number > sizeof(digit_block)) [[unlikely]] {
            more_digits_.emplace_front();
            used_ = 0;
        }
        char* const begin = (more_digits_.empty() ? digits_ : more_digits_.front()).data() + used_;
        const std::string_view text{begin, std::to_chars(begin, begin + longest_number, n).ptr};
        used_ += text.size();
        return *this << text;
    }

    boost::container::small_vector<std::string_view, 16> words_;
    digit_block digits_;                          // of the first numbers; the rest has no meaning
    std::forward_list<digit_block> more_digits_;  // the last block is at the front
    std::size_t used_ = 0;                        // of the last block
};

inline arguments::arguments(arguments&& other) noexcept
    : words_{std::move(other.words_)}, more_digits_{std::move(other.more_digits_)}, used_{other.used_} {
    const char* const begin = other.digits_.data();
    for (std::string_view& text : words_) {
        if (std::less{}(text.data(), begin) || !std::less{}(text.data(), begin + sizeof digits_)) continue;
        char* const own = digits_.data() + (text.data() - begin);
        text = {own, text.copy(own, text.size())};
    }
}

}  // namespace valkeyxx::detail
