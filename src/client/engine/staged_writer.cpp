#include "client/engine/staged_writer.hpp"

#include <new>
#include <span>
#include <utility>

#include "client/engine/engine_lone.hpp"

namespace valkeyxx::clients {
namespace {

[[gnu::always_inline]] inline bool write_to(bare_sink& sink, async_command& c, std::uint64_t number) noexcept {
    const std::string_view bytes = c.bytes();
    if (!sink.add(c.as_owner(), bytes, c.is_inline())) return false;
    c.started(number, bytes.size());
    return true;
}

}  // namespace

void staged_writer::start_all(std::span<async_command* const> commands) noexcept {
    const routing::router& router = engine_.router();
    std::size_t bytes = 0;
    for (const async_command* const c : commands) {
        bytes += c->bytes().size();
        router.prefetch(c->facts().slot);
    }
    commands_ = commands.size();
    bytes_ = bytes;
    std::uint64_t number = engine_.next_number();
    std::span<share> shares{shares_};  // a copy, since each byte that is written might change the original
    for (async_command* const c : commands) {
        const routing::node_id node = router.primary(c->facts().slot);
        if (node < shares.size() && write_to(shares[node].sink, *c, number)) [[likely]] {
            ++number;
        } else {
            number = start_slowly(*c, number);
            shares = shares_;
        }
    }
    close_sinks();
}

[[gnu::noinline]] std::uint64_t staged_writer::start_slowly(async_command& c, std::uint64_t number) noexcept {
    if (bare_sink* const sink = open_sink(c); sink != nullptr && write_to(*sink, c, number)) {
        engine_.watch_deadline(c);
        return number + 1;
    }
    close_sinks();  // the engine may now do anything with the connections
    engine_.write_lone(c);
    return engine_.next_number();
}

// The limits must have room for all commands that are being started, since those in sinks are not counted yet.
bare_sink* staged_writer::open_sink(const async_command& c) noexcept {
    connection* const on = engine_.connection_for(c, commands_, bytes_);
    if (on == nullptr || !on->takes_more_bare(commands_, bytes_)) return nullptr;
    if (on->node() >= shares_.size()) [[unlikely]] {
        close_sinks();
        try {
            shares_.resize(engine_.router().known_nodes());
        } catch (const std::bad_alloc&) {
            return nullptr;
        }
    }
    share& to = shares_[on->node()];
    if (to.on != nullptr) return nullptr;  // its sink is full, or at the end of the multiplexer's ring
    to = {.sink = on->open_sink(sessions::entry_kind::lone), .on = on, .opened_before = std::exchange(opened_, &to)};
    return &to.sink;
}

void staged_writer::close_sinks() noexcept {
    for (; opened_ != nullptr; opened_ = opened_->opened_before) {
        const auto added = std::exchange(opened_->on, nullptr)->close_sink(std::exchange(opened_->sink, {}));
        engine_.count_bare(added.requests, added.bytes);
    }
}

}  // namespace valkeyxx::clients
