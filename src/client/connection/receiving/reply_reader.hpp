// Turns the bytes that a connection receives into replies. It knows nothing of requests or sockets.
//
// Usually the bytes are read into a buffer and parsed there. There are two exceptions:
//
// - A long string is read directly into its user's result or buffer, which is then the only copy. The string takes the
//   place of the input buffer from the time when its beginning has been parsed until it is complete.
// - A reply or push above the limits is skipped.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/bytes.hpp"
#include "resp/decoder.hpp"
#include "resp/long_string.hpp"
#include "resp/skipper.hpp"
#include "resp/string_in_buffer.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::clients {

class reply_reader {
    // Unlike std::visit(), this does not throw by itself.
    template <class Text, class Use>
    static auto with_text(Text& text, Use use) {
        auto* const own = std::get_if<resp::long_string>(&text);
        return own != nullptr ? use(*own) : use(*std::get_if<resp::string_in_buffer>(&text));
    }

  public:
    explicit reply_reader(const config& settings);

    // --- receiving ---

    /// Where to read into; never empty. Call commit() or commit_text() afterwards.
    [[nodiscard]] std::span<char> space() {
        if (text_) [[unlikely]]
            return with_text(*text_, [](auto& text) { return text.space(); });
        return bytes_.empty() ? bytes_.prepare(read_chunk) : space_for_rest();
    }
    void commit(std::size_t bytes) noexcept {
        assert(!text_);
        last_read_ = bytes;
        bytes_.commit(bytes);
    }
    /// The number of bytes of the last commit().
    [[nodiscard]] std::size_t last_read() const noexcept { return last_read_; }
    /// What is parsed next has not just arrived.
    void forget_last_read() noexcept { last_read_ = 0; }

    // --- parsing ---

    [[nodiscard]] bool empty() const noexcept { return bytes_.empty(); }
    /// Whether no reply has begun, and none is being handled.
    [[nodiscard]] bool is_idle() const noexcept { return bytes_.empty() && !text_; }
    [[nodiscard]] std::string_view unread() const noexcept { return bytes_.view(); }
    /// Whether the unread data begins with a push, which is no reply to a command.
    [[nodiscard]] bool push_has_begun() const noexcept { return unread().starts_with('>'); }
    [[nodiscard]] const resp::decoder& decoder() const noexcept { return decoder_; }
    /// Whether a reply has begun that is known to have at least so many bytes.
    [[nodiscard]] bool has_begun(std::size_t least) const noexcept {
        if (text_) return with_text(*text_, [](const auto& text) { return text.size(); }) >= least;
        if (skips()) return skipped_ >= least;
        return !bytes_.empty() && least_size() >= least;
    }
    /// Of the incomplete reply in unread().
    [[nodiscard]] std::size_t least_size() const noexcept { return bytes_.size() + decoder_.missing(); }
    /// Continues with the next reply. If it is ready, decoder() has it until consume_reply().
    [[nodiscard, gnu::always_inline]] resp::decoder::status parse() { return decoder_.parse(bytes_.view()); }
    void consume_reply() noexcept {
        consume(decoder_.consumed());
        if (lifted_) [[unlikely]]
            restore_limits();
    }
    /// Parses the reply again without the limits on its size: it holds the replies of several commands, which its
    /// receiver checks one by one. False: it has been parsed so already.
    [[nodiscard]] bool lift_limits() noexcept;
    /// For replies that the caller has taken from unread() itself.
    void consume(std::size_t bytes) noexcept {
        assert(bytes <= bytes_.size());
        bytes_.consume(bytes);
    }
    /// All replies have been handled: releases the memory of large ones.
    void trim() noexcept {
        bytes_.trim(kept_capacity);
        decoder_.trim();
    }

    // --- long strings ---

    /// Whether the incomplete reply is a string of which much is missing.
    [[nodiscard]] bool long_text_has_begun(bool for_buffer) const noexcept {
        const std::size_t least = for_buffer ? resp::string_in_buffer::least : resp::long_string::least;
        return decoder_.missing() >= least + 2 && decoder_.begun_text() != 0;  // with the line end
    }
    /// Requires long_text_has_begun().
    /// @param buffer    gets the string if that fits
    /// @param discards  a string that does not fit is dropped; with false, it gets memory of its own
    void begin_text(std::span<char> buffer, bool discards);
    /// nullptr unless a string is being read into such a buffer.
    [[nodiscard]] resp::string_in_buffer* text_in_buffer() noexcept {
        return text_ ? std::get_if<resp::string_in_buffer>(&*text_) : nullptr;
    }
    [[nodiscard]] bool reads_text() const noexcept { return text_.has_value(); }
    enum class text_status : std::uint8_t { incomplete, invalid, complete };
    [[nodiscard]] text_status commit_text(std::size_t bytes) noexcept;
    /// After text_status::invalid.
    [[nodiscard]] std::string text_problem() const;
    /// After text_status::complete, without text_in_buffer(). The reader is not idle before end_text().
    [[nodiscard]] std::string take_text() { return std::get<resp::long_string>(std::move(*text_)).text(); }
    void end_text() noexcept { text_.reset(); }

    // --- replies that cannot be read ---

    /// Requires that decoder() has found the reply to be above the limits.
    void begin_skipping() noexcept {
        assert(decoder_.above_limits() && !skipper_);
        skipper_.emplace();
        skipped_ = 0;
    }
    [[nodiscard]] bool skips() const noexcept { return skipper_.has_value(); }
    /// Drops what has arrived of that reply. False: it is not valid.
    [[nodiscard]] bool skip();
    /// There is no memory for the reply: frees all that it has. Returns how many of its bytes have arrived.
    std::size_t release() noexcept;

    /// The connection has ended.
    void reset() noexcept;

  private:
    static constexpr std::size_t read_chunk = 16384;      // bytes; a read has at least so much room
    static constexpr std::size_t longest_read = 1048576;  // bytes
    static constexpr std::size_t kept_capacity = 262144;  // bytes; an idle connection releases a larger buffer

    [[nodiscard]] std::span<char> space_for_rest();
    [[nodiscard]] std::size_t arrived_of_text() const noexcept;
    void restore_limits() noexcept;

    base::bytes bytes_;  // empty while `text_` is set
    std::size_t last_read_ = 0;
    resp::limits limits_;
    resp::decoder decoder_;
    bool lifted_ = false;  // see lift_limits()
    std::optional<std::variant<resp::long_string, resp::string_in_buffer>> text_;
    std::optional<resp::skipper> skipper_;
    std::size_t skipped_ = 0;  // bytes, while `skipper_` is set
};

}  // namespace valkeyxx::clients
