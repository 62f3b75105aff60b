// Parameter types for any number of keys, members or fields.
//
//   del({"a", "b"})                                   // a braced list
//   std::vector<std::string> keys = ...; del(keys)    // any range of strings
//   std::map<std::string, std::string> all = ...; mset(all)
//   sadd("seen", {17, 4}), hset("user:1", {{"name", "ada"}, {"visits", 3}})      // numbers become text
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/argument.hpp>

namespace valkeyxx {

namespace detail {

// <ranges> would double the compile time of this header.
template <class Range>
using element_of = decltype(*std::begin(std::declval<Range&>()));

template <class Range>
concept range = requires(Range& r) {
    std::begin(r) != std::end(r);
    ++std::declval<decltype(std::begin(r))&>();
};

/// Types that convert to a string_view that stays valid while a range of them is read. Excludes ranges that create
/// their strings on the fly.
template <class T>
concept lasting_text =
    plain_text<T> && (std::is_lvalue_reference_v<T> || std::same_as<std::remove_cvref_t<T>, std::string_view> ||
                      std::is_pointer_v<std::remove_cvref_t<T>>);

/// What a range of keys, members or values consists of.
template <class T>
concept list_element =
    lasting_text<T> || plain_number<std::remove_cvref_t<T>> || std::same_as<T, const argument&> ||
    is_byte_span<std::remove_cvref_t<T>> || (std::is_lvalue_reference_v<T> && has_codec<std::remove_cvref_t<T>>);

/// One value, which does not stand for a list by itself.
template <class T>
concept never_a_list = has_codec<T> || std::same_as<T, bool>;

template <class T>
concept pair_of_arguments = requires(const T& pair) {
    { pair.first } -> std::convertible_to<argument>;
    { pair.second } -> std::convertible_to<argument>;
};

/// The texts of arguments, in order. Copies those that an argument owns.
class text_list {
  public:
    void reserve(std::size_t count) {
        if (count > few) many_.reserve(count);
    }
    void add(std::string_view text) {
        if (size_ < few) {
            few_[size_++] = text;
        } else {
            add_to_many(text);
        }
    }
    void add(const argument& a) { a.owns_text() ? add_copy(a.text()) : add(a.text()); }
    void add(std::initializer_list<std::pair<argument, argument>> list);
    /// Valid until the next add(), and while this object is not moved.
    [[nodiscard]] std::span<const std::string_view> view() const noexcept {
        return {size_ <= few ? few_.data() : many_.data(), size_};
    }

  private:
    static constexpr std::size_t few = 6;  // so many need no allocation

    void add_to_many(std::string_view text);
    void add_copy(std::string_view text);
    void grow(std::size_t capacity);

    std::size_t size_ = 0;
    std::array<std::string_view, few> few_;
    std::vector<std::string_view> many_;  // all of them, if they are more than `few`
    std::string copies_;                  // one after the other
};

}  // namespace detail

/// A list of texts or numbers as a parameter; a single one is a list as well. Refers to the texts, which have to
/// outlive the call; commands copy them.
class strings {
  public:
    strings(std::initializer_list<std::string_view> list) {
        held_.reserve(list.size());
        for (std::string_view text : list) held_.add(text);
        all_ = held_.view();
    }
    /// Not mixed with texts: {buffer, 5} would be two elements, where it is one for a std::string_view.
    template <detail::plain_number Number>
    strings(std::initializer_list<Number> list) {
        held_.reserve(list.size());
        for (Number n : list) held_.add(argument{n});
        all_ = held_.view();
    }
    strings(std::span<const std::string_view> list) noexcept : all_{list} {}
    template <detail::range Range>
        requires(detail::list_element<detail::element_of<const Range>> && !detail::has_codec<Range>)
    strings(const Range& range) {
        if constexpr (std::convertible_to<const Range&, std::span<const std::string_view>>) {
            all_ = range;
        } else {
            if constexpr (requires { std::size(range); }) held_.reserve(std::size(range));
            for (const auto& one : range) {
                if constexpr (detail::plain_text<decltype(one)>) {
                    held_.add(std::string_view{one});
                } else {
                    held_.add(argument{one});
                }
            }
            all_ = held_.view();
        }
    }
    template <std::convertible_to<argument> One>
        requires(!detail::never_a_list<One> &&
                 (!detail::range<One> || !detail::list_element<detail::element_of<const One>>))
    strings(const One& one) {
        held_.add(argument{one});
        all_ = held_.view();
    }
    strings(const strings&) = delete;
    strings& operator=(const strings&) = delete;

    [[nodiscard]] std::span<const std::string_view> view() const noexcept { return all_; }
    [[nodiscard]] std::size_t size() const noexcept { return all_.size(); }
    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }

  private:
    detail::text_list held_;
    std::span<const std::string_view> all_;
};

namespace detail {

/// Arguments of a script that are no list already.
template <class... Args>
concept separate_arguments = sizeof...(Args) > 1 || (!std::is_convertible_v<const Args&, const strings&> || ...);

}  // namespace detail

/// The keys of EVAL or FCALL before separate arguments. They must be a list: a single value there is probably meant as
/// the number of keys, which these commands take.
class script_keys : public strings {
  public:
    using strings::strings;
    script_keys(const strings& keys) noexcept : strings{keys.view()} {}
    template <class One>
        requires detail::plain_number<One> || detail::plain_text<const One&>
    script_keys(const One&) = delete;  // write the keys as a list, without their number: {"a", "b"}
};

/// The same for keys or fields with their values: a braced list of pairs, a map, or a vector of pairs.
class string_pairs {
  public:
    string_pairs(std::initializer_list<std::pair<argument, argument>> list) {
        held_.add(list);
        all_ = held_.view();
    }
    template <detail::range Range>
        requires(std::is_lvalue_reference_v<detail::element_of<const Range>> &&
                 detail::pair_of_arguments<std::remove_cvref_t<detail::element_of<const Range>>>)
    string_pairs(const Range& range) {
        for (const auto& [key, value] : range) {
            held_.add(argument{key});
            held_.add(argument{value});
        }
        all_ = held_.view();
    }
    string_pairs(const string_pairs&) = delete;
    string_pairs& operator=(const string_pairs&) = delete;

    /// The strings of all pairs: key, value, key, value ...
    [[nodiscard]] std::span<const std::string_view> view() const noexcept { return all_; }
    /// The number of pairs.
    [[nodiscard]] std::size_t size() const noexcept { return all_.size() / 2; }

  private:
    detail::text_list held_;
    std::span<const std::string_view> all_;
};

}  // namespace valkeyxx
