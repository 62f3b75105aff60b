// Any reply of RESP2 or RESP3: as a view (reply_view), or with its own copy of the data (value).
//
//   vk::value v = cluster.execute(raw<vk::value>("CONFIG", "GET", "max*"));
//   for (vk::reply_view item : v.view()) std::cout << item.text() << '\n';
#pragma once

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/result.hpp>

namespace valkeyxx {

/// The type of a reply, with the names of the RESP3 specification. Both forms of null ($-1, *-1) are the same kind, and
/// so are both forms of an error (-, !).
enum class value_kind : std::uint8_t {
    null,
    simple_string,
    bulk_string,
    verbatim_string,
    integer,
    real,  ///< RESP3 double
    boolean,
    big_number,
    error,
    array,
    map,
    set,
    push,
};

/// The name of the kind in messages: "array", "integer", ...
std::string_view to_string(value_kind kind) noexcept;

namespace resp {

/// One value of a reply. The nodes of a reply are stored in the order of the protocol; an aggregate precedes its
/// elements.
struct node {
    std::uint32_t at;    ///< scalars: offset of the text from the first byte of the reply; aggregates: 0
    std::uint32_t size;  ///< scalars: length of the text; aggregates: number of elements (a map has two per entry)
    std::uint32_t span;  ///< number of nodes of this value, including all below it: the next sibling is `this + span`
    value_kind kind;
};

}  // namespace resp

/// A view of one value in a reply. Cheap to copy. Valid only as long as its owner allows: the lifetime of a `value`, or
/// the call of a decoder.
class reply_view {
  public:
    /// A null.
    reply_view() noexcept;
    reply_view(const char* bytes, const resp::node* node) noexcept : bytes_{bytes}, node_{node} {}

    [[nodiscard]] value_kind kind() const noexcept { return node_->kind; }
    [[nodiscard]] bool is_null() const noexcept { return kind() == value_kind::null; }
    [[nodiscard]] bool is_error() const noexcept { return kind() == value_kind::error; }
    /// A simple, bulk or verbatim string.
    [[nodiscard]] bool is_string() const noexcept {
        return kind() == value_kind::bulk_string || kind() == value_kind::simple_string ||
               kind() == value_kind::verbatim_string;
    }
    /// An array, map, set or push.
    [[nodiscard]] bool is_aggregate() const noexcept { return kind() >= value_kind::array; }

    /// The text of a scalar as in the protocol: the bytes of a string, the digits of a number, "t" or "f", the message
    /// of an error. Does not include the format of a verbatim string. Empty for null and aggregates.
    [[nodiscard]] std::string_view text() const noexcept { return is_aggregate() ? std::string_view{} : raw_text(); }

    /// The integer, or the string as an integer, which may end in ".0". Error: `unexpected_reply`.
    [[nodiscard]] result<std::int64_t> as_integer() const;
    /// The same for numbers from 0 to 2^64 - 1. Servers send those above 2^63 - 1 as strings.
    [[nodiscard]] result<std::uint64_t> as_unsigned() const;
    /// The double or integer, or the string as a double. Accepts "inf", "-inf" and "nan". Error: `unexpected_reply`.
    [[nodiscard]] result<double> as_real() const;
    /// The boolean; or true for an integer other than 0, the status "OK" and the strings "1", "true", "True" and
    /// "TRUE", and false for 0, null, "0", "false", "False" and "FALSE". Error: `unexpected_reply`.
    [[nodiscard]] result<bool> as_boolean() const;

    /// The number of direct elements of an aggregate; a map counts keys and values separately. 0 for scalars.
    [[nodiscard]] std::size_t size() const noexcept { return is_aggregate() ? node_->size : 0; }
    /// True for every scalar, also for a string that has text.
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    /// The i-th element; takes O(i) steps. If there is none, a reply of the kind `error` that says so.
    [[nodiscard]] reply_view operator[](std::size_t i) const noexcept;

    /// Iterates over the direct elements in order.
    class iterator {
      public:
        using iterator_category = std::forward_iterator_tag;
        using value_type = reply_view;
        using difference_type = std::ptrdiff_t;
        using pointer = const reply_view*;
        using reference = reply_view;

        iterator() noexcept = default;
        iterator(const char* bytes, const resp::node* at) noexcept : bytes_{bytes}, at_{at} {}
        reply_view operator*() const noexcept { return {bytes_, at_}; }
        iterator& operator++() noexcept {
            at_ += at_->span;
            return *this;
        }
        iterator operator++(int) noexcept {
            auto old = *this;
            ++*this;
            return old;
        }
        bool operator==(const iterator& other) const noexcept { return at_ == other.at_; }

      private:
        const char* bytes_ = nullptr;
        const resp::node* at_ = nullptr;
    };
    [[nodiscard]] iterator begin() const noexcept { return {bytes_, is_aggregate() ? node_ + 1 : node_ + node_->span}; }
    [[nodiscard]] iterator end() const noexcept { return {bytes_, node_ + node_->span}; }

    /// The parts of the view, for copying it.
    [[nodiscard]] const char* bytes() const noexcept { return bytes_; }
    [[nodiscard]] const resp::node* node() const noexcept { return node_; }

  private:
    [[nodiscard]] std::string_view raw_text() const noexcept { return {bytes_ + node_->at, node_->size}; }

    const char* bytes_;
    const resp::node* node_;
};

namespace detail {
/// An error that stands for a reply, or an element of one, that does not exist.
[[nodiscard]] reply_view missing_reply() noexcept;
}  // namespace detail

/// A reply with its own copy of the data. Needs at most two allocations, no matter how deeply it is nested. Can be
/// copied and compared. Thread-safe to read.
class value {
  public:
    /// Null. A moved-from value is null as well.
    value() noexcept = default;
    /// Copies the reply that the view refers to.
    explicit value(reply_view view);
    /// A bulk string with this text, whose memory it takes over. Requires fewer than 2^32 bytes.
    [[nodiscard]] static value of_text(std::string text);

    [[nodiscard]] reply_view view() const noexcept {
        return nodes_.empty() ? reply_view{} : reply_view{bytes_.data(), nodes_.data()};
    }
    operator reply_view() const noexcept { return view(); }

    [[nodiscard]] value_kind kind() const noexcept { return view().kind(); }
    [[nodiscard]] std::string_view text() const noexcept { return view().text(); }
    [[nodiscard]] std::size_t size() const noexcept { return view().size(); }
    [[nodiscard]] reply_view operator[](std::size_t i) const noexcept { return view()[i]; }

  private:
    std::string bytes_;
    std::vector<resp::node> nodes_;
};

/// True if kinds, texts and order are the same. Doubles are compared by their text.
bool operator==(const reply_view& a, const reply_view& b) noexcept;
inline bool operator==(const value& a, const value& b) noexcept {
    return a.view() == b.view();
}

/// See print.hpp.
std::string to_cli_text(reply_view reply);

/// Writes the reply as `to_cli_text` of print.hpp does: `"ada"`, `(integer) 3`, `(nil)`. For the bytes of a string,
/// write `reply.text()`.
template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, const reply_view& reply) {
    return out << to_cli_text(reply);
}

}  // namespace valkeyxx
