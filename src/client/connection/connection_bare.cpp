// How a connection answers commands that need nothing but their replies: see bare_requests.hpp and lone_command.hpp.
#include <new>

#include "client/connection/bare_requests.hpp"
#include "client/connection/connection_awaited.hpp"

namespace valkeyxx::clients {
namespace {

// Replies to lone commands are copied in pieces of this size at most. Longer ones are decoded where they are.
constexpr std::size_t most_copied = 16384;

// For prefetch_call(), in commands.
constexpr std::ptrdiff_t looks_ahead = 4;

}  // namespace

bool connection::begin_bare(std::size_t commands, std::size_t bytes) {
    if (!marked_ && has_rested()) look_for_end();
    if (!is_open_to(commands, bytes)) return false;
    mark();
    return true;
}

bool connection::try_look_for_end() noexcept try {
    look_for_end();
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

// False: the next reply needs the usual way.
bool connection::take_stateless() noexcept {
    if (mux_.empty() || listener_ != nullptr || !decoder_.is_between_replies()) return false;
    const auto kind = mux_.front_kind();
    if (kind == sessions::entry_kind::lone) return take_lone();
    if (kind == sessions::entry_kind::awaited) return take_awaited();
    return kind == sessions::entry_kind::bare && take_bare();
}

bool connection::take_lone() noexcept {
    const std::string_view unread = in_.view().substr(0, most_copied);
    lone_replies* const among = context_.room_for_replies(unread.size());
    if (among == nullptr) return false;
    const auto awaited = mux_.first_entries();
    const std::size_t offset = among->text.size();
    const routing::node_id by = node_;
    auto next = awaited.begin();
    std::size_t taken = 0;
    std::size_t request_bytes = 0;
    for (; next != awaited.end() && next->kind() == sessions::entry_kind::lone; ++next) {
        if (awaited.end() - next > looks_ahead) prefetch_call(next[looks_ahead].owner);
        resp::node reply;
        const std::size_t size = decoder_.parse_value({unread.data() + taken, unread.size() - taken}, reply);
        if (size == 0) break;
        auto& c = lone_command::of<async_command>(next->owner);
        c.answered(reply, *among, offset + taken, by);
        context_.defer(c);
        request_bytes += c.size();
        taken += size;
    }
    const auto replies = static_cast<std::size_t>(next - awaited.begin());
    if (replies == 0) return false;
    if (context_.report().wants_commands()) context_.tell_lone(mux_, replies, node_);
    among->text.append(unread.substr(0, taken));
    life_.heard();
    in_.consume(taken);
    mux_.match(replies);
    limit_.leave(request_bytes);
    context_.answered(replies, request_bytes);
    return true;
}

bool connection::take_awaited() noexcept {
    resp::node reply;
    const std::size_t size = decoder_.parse_value(in_.view(), reply);
    if (size == 0) return false;
    answer_awaited({in_.view().data(), &reply});
    in_.consume(size);
    return true;
}

// flush() sends it, or handles the error.
void connection::send_rest(std::string_view bytes, std::error_code failure) noexcept {
    unwritable_ = failure;
    static_cast<void>(out_.append_if_room(bytes));
    mark();
}

bool connection::take_bare() noexcept {
    bare_requests& together = *mux_.at_front(0).owner->together();
    const auto done = together.take_replies(*this, in_.view(), decoder_, mux_);
    if (done.replies == 0) return false;
    life_.heard();
    in_.consume(done.bytes);
    mux_.match(done.replies);
    end_bare(together, done);
    return true;
}

void connection::answer_bare(request& r, std::uint64_t position, reply_view reply) {
    bare_requests& together = *r.together();
    const auto done = reply.is_error() ? bare_requests::stored{} : together.take_reply(*this, r, reply);
    if (done.replies != 0) {
        end_bare(together, done);
    } else {
        together.complete(r, *this, position);
        answer(&r, reply);
    }
}

void connection::end_bare(bare_requests& together, const bare_requests::stored& done) noexcept {
    limit_.leave(done.request_bytes);
    context_.answered(done.replies, done.request_bytes);
    together.ended(done.replies);
}

void connection::complete_bare() noexcept {
    for (auto position = mux_.front(); position != next(); ++position) {
        if (mux_.kind_at(position) >= sessions::entry_kind::lone) {
            complete_lone(position);
        } else if (mux_.kind_at(position) == sessions::entry_kind::bare) {
            request& r = mux_.complete(position);
            r.together()->complete(r, *this, position);
        }
    }
}

void connection::complete_lone(std::uint64_t position) noexcept {
    lone_command& c = lone_command::of(mux_.owner_at(position));
    mux_.complete(position, c.become_request(*this, position));
}

io::time_point connection::complete_due(io::time_point now) noexcept {
    for (auto position = mux_.front(); position != next(); ++position) {
        if (mux_.kind_at(position) < sessions::entry_kind::lone) continue;
        const auto deadline = lone_command::of(mux_.owner_at(position)).deadline();
        if (deadline > now) return deadline;
        complete_bare();  // all, or each later deadline would have to pass over those that were given up
        break;
    }
    return io::time_point::max();
}

}  // namespace valkeyxx::clients
