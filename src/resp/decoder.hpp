// An incremental RESP2 and RESP3 parser. It copies nothing, and does not trust the sizes that a server announces.
//
//   switch (decoder.parse(unread)) {
//       case decoder::status::ready: use(decoder.reply()); unread.remove_prefix(decoder.consumed()); break;
//       case decoder::status::need_more: read_at_least(decoder.missing()); break;   // then parse() again
//       case decoder::status::bad: drop_connection(decoder.problem()); break;
//   }
//
// Scalars, the replies of most commands, take a short inline path. Attributes ("|") are validated and discarded,
// wherever they are. Streamed replies ("$?", "*?", ...), which no server sends, are rejected.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::resp {

/// Limits for one reply. A header that announces more is refused before the data arrives.
struct limits {
    std::uint32_t max_depth = 128;               ///< nested aggregates, including the outermost one
    std::uint32_t max_bulk_bytes = 512U << 20U;  ///< one bulk string; the servers' own default limit
    std::uint32_t max_elements = 1U << 24U;      ///< values at all levels together; each takes 16 bytes of memory
    std::uint32_t max_reply_bytes = 1U << 30U;   ///< the reply on the wire, including attributes
    std::uint32_t max_line_bytes = 64U << 10U;   ///< the text of a simple string, simple error or big number
};

/// Parses one reply after another. Allocates only for aggregates, and keeps that memory for the next reply. If an
/// allocation fails, the exception is passed on, and the decoder needs a `reset`.
class decoder {
  public:
    enum class status : std::uint8_t {
        ready,      ///< a whole reply: see reply() and consumed()
        need_more,  ///< the reply is incomplete: see missing()
        bad,        ///< not a valid reply, or above the limits: see problem(). Lasts until reset()
    };

    explicit decoder(limits l = {}) noexcept : limits_{l} {}

    /// `unread` starts at the first byte of a reply. Until `ready`, each call must pass the same reply from its first
    /// byte, with at least the bytes of the previous call; they may have moved. Parsed bytes are not parsed again.
    status parse(std::string_view unread) {
        if (phase_ == phase::fresh) {
            const std::size_t next = quick_scalar(unread.data(), 0, within_limit(unread), root_);
            if (next != 0) {
                bytes_ = unread.data();
                at_ = next;
                return status::ready;
            }
        }
        return resume(unread);
    }

    /// Whether the next byte that parse() gets is the first one of a reply.
    [[nodiscard]] bool is_between_replies() const noexcept { return phase_ == phase::fresh; }
    /// For a pass over many replies: parses the first one, if it is a whole scalar of a usual form, and returns its
    /// size. Otherwise returns 0; then call parse(). Requires is_between_replies().
    [[gnu::noinline]] std::size_t parse_scalar(std::string_view unread, node& out) const noexcept {
        return quick_scalar(unread.data(), 0, within_limit(unread), out);
    }
    /// The same, but also returns 0 for an error. Short strings need no call.
    [[gnu::always_inline]] std::size_t parse_value(std::string_view unread, node& out) const noexcept {
        if (const std::size_t size = short_bulk(unread, out)) [[likely]]
            return size;
        node other;  // so that `out` can stay in registers
        const std::size_t size = parse_scalar(unread, other);
        if (size == 0 || other.kind == value_kind::error) return 0;
        set_scalar(out, other.kind, other.at, other.size);
        return size;
    }
    /// The nodes of an array with up to nine scalars.
    using short_reply = std::array<node, 10>;
    /// As parse_value(), but the reply may also be an array of one to nine such values.
    std::size_t parse_short(std::string_view unread, short_reply& out) const noexcept;

    /// After `ready`: the reply. Valid until the next `parse` and while the bytes of the last call stay in place.
    [[nodiscard]] reply_view reply() const noexcept { return {bytes_, root_.span == 1 ? &root_ : tape_.data()}; }
    /// After `ready`: the size of the reply in bytes, including attributes before it.
    [[nodiscard]] std::size_t consumed() const noexcept { return at_; }
    /// After `need_more`: how many bytes are missing at least; 1 if that is unknown. The server announces this number,
    /// and only the limits bound it: do not reserve memory for it blindly.
    [[nodiscard]] std::size_t missing() const noexcept { return wanted_ > seen_ ? wanted_ - seen_ : 1; }
    /// The memory for the values of the incomplete reply, which can be several times its size.
    [[nodiscard]] std::size_t bytes_of_nodes() const noexcept { return tape_.size() * sizeof(node); }
    /// After `need_more`: where the text begins if the reply is one bulk string whose header is there. Then only text
    /// and its line end are missing. 0: it is something else.
    [[nodiscard]] std::size_t begun_text() const noexcept;
    /// After `bad`: one sentence that says what is wrong at which byte.
    [[nodiscard]] const std::string& problem() const noexcept { return problem_; }
    /// After `bad`: the reply exceeds the limits and may otherwise be valid. A skipper can skip it.
    [[nodiscard]] bool above_limits() const noexcept { return above_limits_; }
    /// Between replies, when the last one is not used any more: frees its memory if there is much of it.
    void trim() noexcept {
        if (tape_.capacity() > kept_nodes) [[unlikely]]
            tape_ = std::vector<node>{};
    }
    /// Resets everything and frees the memory. The next `parse` starts a new reply.
    void reset() noexcept { *this = decoder{limits_}; }

  private:
    // A tape with room for more nodes than this is freed by trim(), and by the next aggregate if the last one has used
    // little of it.
    static constexpr std::size_t kept_nodes = 65536;

    enum class phase : std::uint8_t { fresh, inside, broken };
    /// The result of parsing one value.
    enum class step : std::uint8_t { complete, opened, incomplete, refused };

    [[nodiscard]] std::size_t within_limit(std::string_view unread) const noexcept {
        return std::min<std::size_t>(unread.size(), limits_.max_reply_bytes);
    }

    std::size_t short_bulk(std::string_view unread, node& out) const noexcept;
    std::size_t quick_scalar(const char* bytes, std::size_t at, std::size_t end, node& out) const noexcept;
    std::size_t quick_bulk(const char* bytes, std::size_t at, std::size_t end, node& out) const noexcept;
    std::size_t quick_line(const char* bytes, std::size_t at, std::size_t end, value_kind kind,
                           node& out) const noexcept;
    static std::size_t quick_null(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept;
    static std::size_t quick_integer(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept;
    static std::size_t quick_real(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept;
    // Member by member: GCC would assemble a whole node on the stack, and wait for each store when it reads that.
    [[gnu::always_inline]] static void set_scalar(node& out, value_kind kind, std::size_t at,
                                                  std::size_t size) noexcept {
        out.at = static_cast<std::uint32_t>(at);
        out.size = static_cast<std::uint32_t>(size);
        out.span = 1;
        out.kind = kind;
    }
    static std::size_t skip_digits(const char* bytes, std::size_t at, std::size_t end) noexcept {
        while (at < end && bytes[at] >= '0' && bytes[at] <= '9') ++at;
        return at;
    }
    static bool is_line_end(const char* at) noexcept { return std::memcmp(at, "\r\n", 2) == 0; }

    status resume(std::string_view unread);
    void begin();
    bool quick_values();
    bool count_complete_value() noexcept;

    step next_value();
    step next_bulk(value_kind kind);
    step next_aggregate(value_kind kind);
    step next_line(value_kind kind);
    step next_boolean();
    step next_null(std::string_view rest);
    step read_count(std::size_t& count, std::size_t& next);
    step expect(std::size_t from, std::string_view literal);
    step add_scalar(value_kind kind, std::size_t from, std::size_t size, std::size_t next);
    step need(std::size_t total);
    step refuse(std::size_t where, std::string_view what);
    step refuse_size(std::string_view what) {
        above_limits_ = true;
        return refuse(at_, what);
    }

    limits limits_;
    // For short_bulk(): the size of "$0\r\n\r\n". If the limits are so low that they could apply, no reply has it.
    std::size_t shortest_bulk_ = limits_.max_bulk_bytes >= 99 && limits_.max_reply_bytes >= 5 + 99 + 2 ? 6 : SIZE_MAX;
    phase phase_ = phase::fresh;
    // The reply if it is a single node; otherwise a copy of the first node of the tape.
    node root_{.at = 0, .size = 0, .span = 1, .kind = value_kind::null};
    const char* bytes_ = "";  // the first byte of the reply, as passed to the last call
    std::size_t at_ = 0;      // offset of the next value; when ready, the end of the reply

    // Used only while a reply is incomplete:
    std::size_t end_ = 0;        // usable bytes behind bytes_
    std::size_t seen_ = 0;       // bytes given to the last call
    std::size_t wanted_ = 1;     // with fewer bytes than this, no progress is possible
    std::size_t scanned_ = 0;    // bytes of an incomplete line, after its type, that contain no line end
    std::size_t announced_ = 0;  // number of values, parsed or announced by headers
    std::uint32_t open_ = 0;     // tape index of the innermost unfinished aggregate
    std::uint32_t depth_ = 0;    // number of unfinished aggregates
    // While an aggregate is unfinished, `at` is the number of its missing children, and `span` is the index of the next
    // outer unfinished aggregate: the tape is its own stack.
    std::vector<node> tape_;
    std::string problem_;
    bool above_limits_ = false;
};

inline std::size_t decoder::parse_short(std::string_view unread, short_reply& out) const noexcept {
    std::size_t size = 4;  // of the header
    if (unread.size() < size || unread[0] != '*') return parse_value(unread, out[0]);
    const std::uint32_t count = static_cast<unsigned char>(unread[1]) - std::uint32_t{'0'};
    if (count == 0 || count >= out.size() || !is_line_end(&unread[2])) return 0;
    if (count >= limits_.max_elements || limits_.max_depth == 0) return 0;
    out[0] = {.at = 0, .size = count, .span = count + 1, .kind = value_kind::array};
    for (std::uint32_t i = 1; i <= count; ++i) {
        const std::size_t more = parse_value({unread.data() + size, unread.size() - size}, out[i]);
        if (more == 0) return 0;
        out[i].at += static_cast<std::uint32_t>(size);
        size += more;
    }
    return size <= limits_.max_reply_bytes ? size : 0;
}

// The quick_ functions parse complete and valid scalars of the usual forms, and return the offset after the scalar. For
// anything else they return 0, and the next_ functions parse it.

// Always inlined: a call would cost a third of the work.
[[gnu::always_inline]] inline std::size_t decoder::quick_scalar(const char* bytes, std::size_t at, std::size_t end,
                                                                node& out) const noexcept {
    if (end - at < 3) return 0;
    switch (bytes[at]) {
        case '$':
            return quick_bulk(bytes, at + 1, end, out);
        case '+':
            return quick_line(bytes, at + 1, end, value_kind::simple_string, out);
        case '-':
            return quick_line(bytes, at + 1, end, value_kind::error, out);
        case ':':
            return quick_integer(bytes, at + 1, end, out);
        case ',':
            return quick_real(bytes, at + 1, end, out);
        case '_':
            if (!is_line_end(bytes + at + 1)) return 0;
            set_scalar(out, value_kind::null, at + 1, 0);
            return at + 3;
        default:
            return 0;
    }
}

// The most common reply: a string of fewer than 100 bytes.
[[gnu::always_inline]] inline std::size_t decoder::short_bulk(std::string_view unread, node& out) const noexcept {
    const char* const bytes = unread.data();
    if (unread.size() < shortest_bulk_ || bytes[0] != '$') return 0;
    std::size_t length = static_cast<unsigned char>(bytes[1]) - std::size_t{'0'};
    if (length > 9) return 0;
    std::size_t body = 4;
    if (const std::size_t second = static_cast<unsigned char>(bytes[2]) - std::size_t{'0'}; second <= 9) {
        length = length * 10 + second;
        body = 5;
    }
    const std::size_t size = body + length + 2;
    if (size > unread.size() || !is_line_end(bytes + body - 2) || !is_line_end(bytes + size - 2)) return 0;
    set_scalar(out, value_kind::bulk_string, body, length);
    return size;
}

inline std::size_t decoder::quick_bulk(const char* bytes, std::size_t at, std::size_t end, node& out) const noexcept {
    std::size_t p = at;
    std::size_t length = 0;
    for (unsigned digit = 0; (digit = static_cast<unsigned char>(bytes[p]) - unsigned{'0'}) <= 9;) {
        length = length * 10 + digit;
        if (++p == end) return 0;
    }
    if (p == at) return quick_null(bytes, at, end, out);
    // More than nine digits may have overflowed.
    if (p - at > 9 || length > limits_.max_bulk_bytes || end - p < length + 4) return 0;
    const std::size_t body = p + 2;
    if (!is_line_end(bytes + p) || !is_line_end(bytes + body + length)) return 0;
    set_scalar(out, value_kind::bulk_string, body, length);
    return body + length + 2;
}

// A string that does not exist ("$-1"). If there is anything else without digits, next_value() reports the error.
inline std::size_t decoder::quick_null(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept {
    constexpr std::string_view rest = "-1\r\n";
    if (end - at < rest.size() || std::memcmp(bytes + at, rest.data(), rest.size()) != 0) return 0;
    set_scalar(out, value_kind::null, at, 0);
    return at + rest.size();
}

inline std::size_t decoder::quick_line(const char* bytes, std::size_t at, std::size_t end, value_kind kind,
                                       node& out) const noexcept {
    // Nearly all bytes of texts are above '\r', so one comparison per byte finds the end.
    std::size_t p = at;
    while (static_cast<unsigned char>(bytes[p]) > '\r') {
        if (++p == end) return 0;
    }
    if (end - p < 2 || !is_line_end(bytes + p) || p - at > limits_.max_line_bytes) return 0;
    set_scalar(out, kind, at, p - at);
    return p + 2;
}

inline std::size_t decoder::quick_integer(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept {
    const std::size_t digits = at + (bytes[at] == '-' ? 1 : 0);
    const std::size_t p = skip_digits(bytes, digits, end);
    // Any integer of up to 18 digits fits into 64 bits.
    if (p == digits || p - digits > 18 || end - p < 2 || !is_line_end(bytes + p)) return 0;
    set_scalar(out, value_kind::integer, at, p - at);
    return p + 2;
}

inline std::size_t decoder::quick_real(const char* bytes, std::size_t at, std::size_t end, node& out) noexcept {
    const std::size_t digits = at + (bytes[at] == '-' ? 1 : 0);
    std::size_t p = skip_digits(bytes, digits, end);
    if (p == digits) return 0;
    if (p < end && bytes[p] == '.') p = skip_digits(bytes, p + 1, end);
    // Without an exponent, any number with so few digits is in the range of a double.
    if (p - digits > 24 || end - p < 2 || !is_line_end(bytes + p)) return 0;
    set_scalar(out, value_kind::real, at, p - at);
    return p + 2;
}

}  // namespace valkeyxx::resp
