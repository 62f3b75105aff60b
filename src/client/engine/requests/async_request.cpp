#include "client/engine/requests/async_request.hpp"

#include <algorithm>
#include <cassert>
#include <mutex>
#include <new>
#include <span>
#include <utility>

#include "client/connection/plain_io.hpp"
#include "client/engine/exclusive/session_binding.hpp"
#include "client/engine/requests/buffer_delivery.hpp"

#include <valkeyxx/detail/prefetch.hpp>

namespace valkeyxx::clients {
namespace {

// Replies are copied in pieces of this size at most. Longer ones are decoded where they are, by a tracked request.
constexpr std::size_t most_copied = 16384;

// For prefetching, in commands.
constexpr std::ptrdiff_t looks_ahead = 4;
constexpr std::ptrdiff_t before_request = sizeof(async_request) - sizeof(request);

// Returns the size of the reply; 0: it is no short array, or there is no memory for it.
// @param offset  where its bytes will be in the text of `among`
// @param root    gets its first node, whose `at` is the index of all its nodes in `among`
[[gnu::noinline]] std::size_t keep_array(const resp::decoder& decoder, std::string_view unread, stored_replies& among,
                                         std::size_t offset, resp::node& root) noexcept try {
    resp::decoder::short_reply room;
    const std::size_t size = decoder.parse_short(unread, room);
    if (size == 0) return 0;
    const auto nodes = std::span{room}.first(room[0].span);
    for (resp::node& element : nodes.subspan(1)) element.at += static_cast<std::uint32_t>(offset);
    root = nodes.front();
    root.at = static_cast<std::uint32_t>(among.nodes.size());
    among.nodes.insert(among.nodes.end(), nodes.begin(), nodes.end());
    return size;
} catch (const std::bad_alloc&) {
    return 0;
}

}  // namespace

void async_request::cancel(bool only_unnoticed) noexcept {
    if (!only_unnoticed || is_unnoticed(*this)) owner().give_up(*this, giving_up::cancelled);
}

void async_request::on_reply(reply_view reply) noexcept {
    if (session() != nullptr) session()->replied(*this, reply);
    fills_buffer() ? deliver_to_buffer(owner(), *this, reply, receiver_) : receiver_.deliver(reply);
    delivered();
}

void async_request::on_text(std::string text) noexcept {
    if (session() != nullptr) session()->replied(*this, detail::text_reply{text});
    receiver_.deliver_text(std::move(text));
    delivered();
}

void async_request::on_error(error why) noexcept {
    if (session() != nullptr) session()->failed(*this, why);
    receiver_.fail(std::move(why));
    ends();
    owner().defer(*this);
}

void async_request::on_part_error(const endpoint& by, error why) noexcept {
    receiver_.fail_part(by, std::move(why));
}

void async_request::delivered() noexcept {
    if (const error* const why = receiver_.misread()) [[unlikely]]
        receiver_.fail(owner().with_circumstances(*this, *why, executed::yes));
    ends();
    owner().defer(*this);
}

// All single plain requests of an asynchronous client are of this class.
auto async_request::take_replies(const unread_replies& offered) noexcept -> taken {
    if (!decodes_unlocked_) return {};
    engine& e = owner();
    const std::string_view unread = offered.bytes.substr(0, most_copied);
    stored_replies* const among = e.turns().room_for_replies(unread.size());
    if (among == nullptr) return {};
    const auto due = offered.due;
    const resp::decoder& decoder = offered.decoder;
    const routing::node_id by = offered.from;
    const std::size_t offset = among->text.size();
    auto next = due.begin();
    std::size_t size = 0;
    const auto last_ahead = due.end() - std::min(looks_ahead, std::ssize(due));
    for (; next != due.end() && next->kind() == protocol::entry_kind::plain; ++next) {
        if (next < last_ahead)
            detail::prefetch_range<-before_request, 1>(detail::address_number(next[looks_ahead].owner));
        resp::node reply;
        const std::string_view rest{unread.data() + size, unread.size() - size};
        auto& r = static_cast<async_request&>(*next->owner);
        assert(dynamic_cast<async_request*>(next->owner) != nullptr && r.where() == place::plain);
        if (!r.decodes_unlocked_) break;
        std::size_t more = decoder.parse_value(rest, reply);
        if (more != 0) [[likely]] {
            reply.at += static_cast<std::uint32_t>(offset + size);
            r.reply_ = reply;
        } else {
            more = keep_array(decoder, rest, *among, offset + size, r.reply_);
            if (more == 0) break;
        }
        r.among_ = among;
        r.by_ = by;
        detail::prefetch_range<0, 256>(detail::address_number(&r.receiver_));  // with its command and its handler
        r.ends();
        e.defer(r);
        size += more;
    }
    const auto replies = static_cast<std::size_t>(next - due.begin());
    if (replies == 0) return {};
    among->text.append(unread.substr(0, size));
    if (e.report().wants_commands()) report_answered(offered, replies);
    e.plain().answered(offered, replies);
    return {.replies = replies, .bytes = size, .request_bytes = offered.request_bytes(bytes().size(), replies)};
}

// A short scalar is stored like the reply to a plain request.
void async_request::take_cached(reply_view reply) noexcept {
    const std::string_view text = reply.text();
    const bool is_stored = !reply.is_aggregate() && text.size() <= most_copied && receiver_.decodes_unlocked();
    among_ = is_stored ? owner().turns().room_for_replies(text.size()) : nullptr;
    if (among_ == nullptr) return on_reply(reply);
    reply_ = *reply.node();
    reply_.at = static_cast<std::uint32_t>(among_->text.size());
    among_->text.append(text);
    by_ = routing::no_node;
    move_to(place::plain);
    ends();
    owner().defer(*this);
}

void async_request::report_answered(const unread_replies& offered, std::size_t count) const noexcept {
    const auto now = io::clock::now();
    for (const auto& entry : offered.due.first(count)) {
        owner().report().answered(entry.owner->facts(), 1, offered.from, now - owner().time_of_call(*entry.owner),
                                  entry.owner->trace.started);
    }
}

void async_request::run() {
    if (among_ == nullptr) return end();
    if (among_->spare_in_use) [[unlikely]]
        return decode_with_own_spare();
    decode(among_->spare);
}

// A plain request owns nothing and is in no list, so its storage may be freed without a call of its destructor.
[[gnu::always_inline]] inline void async_request::decode(detail::spare_text& spare) {
    assert(where() == place::plain && !scheduled());
    const resp::node* const nodes = reply_.kind == value_kind::array ? &among_->nodes[reply_.at] : &reply_;
    if (receiver_.complete({among_->text.view().data(), nodes}, spare)) [[likely]]
        return;
    end_misread();
}

[[gnu::noinline]] void async_request::end_misread() {
    {
        const std::lock_guard lock{owner().mutex()};
        if (by_ != routing::no_node) route.attempt.was_sent_to(by_);
        receiver_.fail(owner().with_circumstances(*this, *receiver_.misread(), executed::yes));
    }
    end();
}

[[gnu::noinline]] void async_request::decode_with_own_spare() {
    detail::spare_text own;
    decode(own);
}

[[gnu::noinline]] void async_request::end() {
    detail::receiver& receiver = receiver_;
    this->~async_request();  // the receiver frees its storage
    receiver.finish();
}

}  // namespace valkeyxx::clients

void valkeyxx::detail::prefetch_follower(const call_storage& of) noexcept {
    std::launder(reinterpret_cast<const clients::async_request*>(of.bytes))->prefetch_follower();
}
