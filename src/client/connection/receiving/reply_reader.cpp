#include "client/connection/receiving/reply_reader.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <string>
#include <utility>

#include "base/growth.hpp"
#include "io/large_pages.hpp"

namespace valkeyxx::clients {
namespace {

resp::limits limits_of(std::size_t most_bytes, std::size_t most_values) noexcept {
    const auto bytes = static_cast<std::uint32_t>(most_bytes);
    // Scripts return lines of any length, errors repeat keys, and MONITOR reports each command in one line.
    return {.max_bulk_bytes = bytes,
            .max_elements = static_cast<std::uint32_t>(most_values),
            .max_reply_bytes = bytes,
            .max_line_bytes = bytes};
}

}  // namespace

reply_reader::reply_reader(const config& settings)
    : limits_{limits_of(settings.max_reply_bytes, settings.max_reply_values)}, decoder_{limits_} {}

bool reply_reader::lift_limits() noexcept {
    if (std::exchange(lifted_, true)) return false;
    decoder_ = resp::decoder{limits_of(UINT32_MAX, 1U << 30U)};  // the highest that a config can have
    return true;
}

void reply_reader::restore_limits() noexcept {
    lifted_ = false;
    decoder_ = resp::decoder{limits_};
}

// The beginning of a reply is there. Its rest is read in large pieces, but little memory is reserved for what the
// server has only announced: see base::reservation().
std::span<char> reply_reader::space_for_rest() {
    const std::size_t held = bytes_.size();
    const std::size_t due = base::reservation(held + decoder_.missing(), held) - held;
    std::size_t least = due < read_chunk ? read_chunk : due + read_chunk;  // what follows a long string needs room, too
    // The last read has filled the memory, so more is probably due than this reply.
    if (bytes_.room() == 0 && bytes_.capacity() < kept_capacity) least = std::max(least, bytes_.capacity());
    // A small rest must not make the memory of a long reply grow: all of it would be copied.
    if (held > kept_capacity && due <= bytes_.room()) least = due;
    const std::size_t before = bytes_.capacity();
    const std::span<char> free = bytes_.prepare(least);
    if (bytes_.capacity() != before) io::prefer_large_pages(free.data(), free.size());
    return free.first(std::min(free.size(), longest_read));
}

void reply_reader::begin_text(std::span<char> buffer, bool discards) {
    assert(long_text_has_begun(true) && !text_ && !skipper_);
    const std::string_view begun = bytes_.view().substr(decoder_.begun_text());
    const std::size_t size = begun.size() + decoder_.missing() - 2;
    if (discards || size <= buffer.size()) {
        text_.emplace(resp::string_in_buffer{size, begun, buffer});
    } else {
        text_.emplace(resp::long_string{size, begun, io::prefer_large_pages});
    }
    bytes_.clear();
    bytes_.trim(kept_capacity);
    decoder_.reset();
}

reply_reader::text_status reply_reader::commit_text(std::size_t bytes) noexcept {
    assert(text_ && bytes_.empty());
    return with_text(*text_, [bytes](auto& text) {
        text.commit(bytes);
        if (!text.complete()) return text_status::incomplete;
        return text.is_valid() ? text_status::complete : text_status::invalid;
    });
}

std::size_t reply_reader::arrived_of_text() const noexcept {
    return with_text(*text_, [](const auto& text) { return text.arrived(); });
}

std::string reply_reader::text_problem() const {
    return "there is no line end after the " + std::to_string(arrived_of_text() - 2) + " bytes of a bulk string";
}

bool reply_reader::skip() {
    const std::size_t taken = skipper_->take(bytes_.view());
    bytes_.consume(taken);
    skipped_ += taken;
    if (skipper_->is_bad()) return false;
    if (skipper_->over()) {
        skipper_.reset();
        restore_limits();
    } else {
        static_cast<void>(bytes_.prepare(longest_read));  // the next read uses all of it
    }
    return true;
}

std::size_t reply_reader::release() noexcept {
    const auto arrived = text_ ? arrived_of_text() : bytes_.size();
    text_.reset();
    bytes_.clear();
    bytes_.trim(0);
    return arrived;
}

void reply_reader::reset() noexcept {
    restore_limits();
    skipper_.reset();
    text_.reset();
    bytes_.clear();
    bytes_.trim(kept_capacity);
}

}  // namespace valkeyxx::clients
