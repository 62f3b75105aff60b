// How a connection receives a long string: directly into the memory of its user's result, which is then the only copy.
//
// The string takes the place of the input buffer from the time when its beginning has been parsed until it is complete.
// This serves single commands. Replies that the client keeps or joins itself, such as those of a pipeline, need a copy
// in any case.
#include <new>
#include <utility>

#include "client/connection/connection.hpp"
#include "io/large_pages.hpp"

namespace valkeyxx::clients {

// The reply in the input buffer is incomplete, and much is missing. False: there is no memory for it, and the
// connection has ended.
bool connection::begin_text() {
    const std::size_t from = decoder_.begun_text();
    if (from == 0 || mux_.empty() || listener_ != nullptr) return true;
    const auto kind = mux_.front_kind();
    const bool is_single = kind == sessions::entry_kind::request || kind == sessions::entry_kind::large ||
                           kind == sessions::entry_kind::plain;
    if (!is_single) return true;
    const std::string_view begun = in_.view().substr(from);
    try {
        text_.emplace(begun.size() + decoder_.missing() - 2, begun, io::prefer_large_pages);
    } catch (const std::bad_alloc&) {
        too_large();
        return false;
    }
    in_.clear();
    in_.trim(kept_buffer);
    decoder_.reset();
    return true;
}

// False: the connection has ended.
bool connection::text_arrived(std::size_t bytes) noexcept try {
    text_->commit(bytes);
    if (!text_->complete()) {
        if (life_.heard_part(bytes)) tell_life();
        return true;
    }
    if (!text_->is_valid()) {
        const error why{errc::protocol_error, "the server sent data that is not RESP: there is no line end after the " +
                                                  std::to_string(text_->arrived() - 2) + " bytes of a bulk string"};
        text_.reset();
        unreadable(why, why, true);
        return false;
    }
    const auto generation = generation_;
    take_text();
    if (generation != generation_) return false;  // handling the reply has closed the connection
    text_.reset();
    return parse();  // there is nothing to parse, but this also ends what has waited for the reply
} catch (const std::bad_alloc&) {
    no_memory();
    return false;
}

// `text_` stays set until the reply has been handled, so that look_for_end() does not read meanwhile.
void connection::take_text() {
    life_.heard();
    const auto position = mux_.front();
    const auto entry = mux_.match();
    request* const whose = entry.owner;
    if (entry.kind() == sessions::entry_kind::plain) {
        context_.request_listener().track(*whose, *this, position);
    } else if (entry.kind() == sessions::entry_kind::large && !mux_.sent(entry)) {
        give_back_bytes();
    }
    if (whose == nullptr) return;  // given up meanwhile
    limit_.leave(whose->bytes().size());
    context_.replied(*whose, std::move(*text_).text());
}

}  // namespace valkeyxx::clients
