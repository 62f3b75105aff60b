// Sends the parts of a command that was split by slot as plain requests, and takes their replies: see request.hpp.
// Their bytes are those of a routing::split_command.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>
#include <string_view>

#include "client/connection/plain_io.hpp"
#include "client/fanout/scatter.hpp"

namespace valkeyxx::clients {

namespace {

// For plain_writer::write(). The parts keep the number of the whole command.
class part_cursor {
  public:
    explicit part_cursor(std::span<child_request> rest) noexcept : at_{rest.begin()}, end_{rest.end()} {}

    [[nodiscard]] bool is_plain() const noexcept { return at_ != end_; }
    [[nodiscard]] request* owner() const noexcept { return &*at_; }
    [[nodiscard]] const command_facts& facts() const noexcept { return at_->facts(); }
    [[nodiscard]] std::string_view bytes() const noexcept { return at_->bytes(); }
    [[nodiscard]] static const detail::caller_memory* memory() noexcept { return nullptr; }
    void advance(std::uint64_t /*number*/, connection& on) noexcept {
        at_->wire.on = &on;
        at_->move_to(request::place::plain);
        ++at_;
    }
    [[nodiscard]] std::span<child_request> rest() const noexcept { return {at_, end_}; }

  private:
    std::span<child_request>::iterator at_;
    std::span<child_request>::iterator end_;
};

}  // namespace

void scatter::start_plain() noexcept {
    plain_ = parts();
    if (engine_.report().wants_commands()) began_ = io::clock::now();
    for (auto rest = write_plain(plain_); !rest.empty(); rest = write_plain(rest.subspan(1)))
        engine_.submit(rest.front());
}

std::span<child_request> scatter::write_plain(std::span<child_request> rest) const noexcept {
    if (rest.empty()) return rest;
    const request& first = rest.front();  // the others differ only in their keys
    if (!first.route.demands.empty() || !detail::is_plain(first.facts(), {})) return rest;
    if (first.has_caller() && first.order.caller->once != 0) return rest;
    const std::string_view last = rest.back().bytes();
    const plain_writer::run all{.kind = protocol::entry_kind::plain_part,
                                .commands = rest.size(),
                                .bytes = static_cast<std::size_t>(last.data() - first.bytes().data()) + last.size()};
    return engine_.writer().write(part_cursor{rest}, all).rest();
}

// A thread reads one connection after the other, as for a pipeline. The event loop reads all. It takes over for a
// tracked part, and before the deadline, so that only the parts of a slow node time out.
connection* scatter::awaited() const noexcept {
    constexpr std::chrono::milliseconds least_time_left{50};  // several times as long as a direct read may block
    const std::span<child_request> rest = plain_.subspan(first_open_);
    const auto next = std::ranges::find_if(rest, &child_request::under_way);
    first_open_ += static_cast<std::size_t>(next - rest.begin());
    if (next == rest.end() || next->where() != request::place::plain) return nullptr;
    return next->deadline() - io::clock::now() >= least_time_left ? next->wire.on : nullptr;
}

// The connection still has the entries of these parts when the whole command ends, so that end must not use it. It
// would only do so for confirmed or exactly-once writes, read_own_writes, cached reads, or siblings that wait for a
// retry. In all these cases, the parts are tracked before they get their replies.
request::taken scatter::take_replies(const unread_replies& offered) noexcept {
    const std::span<child_request> own = plain_;
    std::string_view rest = offered.bytes;
    resp::decoder::short_reply reply;
    request::taken done;
    for (const auto& entry : offered.due) {
        if (entry.kind() != protocol::entry_kind::plain_part || !is_among(own, entry.owner)) break;
        const std::size_t size = offered.decoder.parse_short(rest, reply);
        if (size == 0) break;
        auto& answered = static_cast<child_request&>(*entry.owner);
        answered.move_to(request::place::nowhere);
        keep(answered.index(), {rest.data(), reply.data()});
        rest.remove_prefix(size);
        ++done.replies;
    }
    if (done.replies == 0) return {};
    done.bytes = offered.bytes.size() - rest.size();
    done.request_bytes = offered.request_bytes(offered.due.front().owner->bytes().size(), done.replies);
    if (engine_.report().wants_commands()) report_answered(offered, done.replies);
    engine_.plain().answered(offered, done.replies);
    if (open_.some_done(done.replies)) finish();
    return done;
}

// They are reported together, unless each has had its start.
void scatter::report_answered(const unread_replies& offered, std::size_t count) const noexcept {
    const auto took = io::clock::now() - began_;
    const std::size_t together = engine_.report().wants_starts() ? 1 : count;
    for (std::size_t i = 0; i < count; i += together) {
        const request& first = *offered.due[i].owner;
        engine_.report().answered(first.facts(), together, offered.from, took, first.trace.started,
                                  ended_command::scope::part);
    }
}

}  // namespace valkeyxx::clients
