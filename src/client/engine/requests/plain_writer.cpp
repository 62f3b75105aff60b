#include "client/engine/requests/plain_writer.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <utility>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

void note_written(request& r, std::uint64_t number, connection& on) noexcept {
    assert(r.may_be_plain() && r.where() == request::place::nowhere);
    r.set_number(number);
    r.wire.on = &on;
    r.move_to(request::place::plain);
}

// For a connection that may_have_ended(). If it has, the engine handles that before this returns.
[[gnu::noinline]] bool is_still_open(connection& c) noexcept try {
    c.check_after_rest();
    return c.is_open_to(1, 0);
} catch (const std::bad_alloc&) {
    return false;
}

struct request_cursor {
    std::span<request* const>::iterator at;
    std::span<request* const>::iterator end;

    [[nodiscard]] bool is_plain() const noexcept { return at != end; }
    [[nodiscard]] request* owner() const noexcept { return *at; }
    [[nodiscard]] const command_facts& facts() const noexcept { return (*at)->facts(); }
    [[nodiscard]] std::string_view bytes() const noexcept { return (*at)->bytes(); }
    [[nodiscard]] const detail::caller_memory* memory() const noexcept { return (*at)->memory(); }
    void advance(std::uint64_t number, connection& on) noexcept { note_written(**at++, number, on); }
};

}  // namespace

plain_writer::plain_writer(engine& e) noexcept : engine_{e}, router_{e.router()}, features_{e.plain()} {}

std::size_t plain_writer::write(std::span<request* const> requests) noexcept {
    run all{.kind = protocol::entry_kind::plain, .commands = requests.size(), .bytes = 0};
    auto earliest = io::time_point::max();
    for (const request* const r : requests) {
        earliest = std::min(earliest, r->deadline());
        all.bytes += r->bytes().size();
        all.is_mixed |= !detail::is_plain(r->facts(), {});
        router_.prefetch(r->facts().slot);
    }
    const auto end = write(request_cursor{.at = requests.begin(), .end = requests.end()}, all).at;
    if (end != requests.begin()) watch_deadline(earliest);
    return static_cast<std::size_t>(end - requests.begin());
}

bool plain_writer::write(request& r) noexcept {
    if (features_.any() || !detail::is_plain(r.facts(), {})) [[unlikely]]
        return write_with_features(r);
    return write_to(node_connections::place_of(router_.primary(r.facts().slot), false), r);
}

[[gnu::noinline]] bool plain_writer::write_with_features(request& r) noexcept {
    if (routing::goes_to_publisher(r.facts())) features_.choose_publisher();
    const std::size_t place = features_.choose(r, r.facts(), r.memory());
    if (!write_to(place, r)) {
        features_.not_written(r, r.facts(), place);
        return false;
    }
    features_.written(r, r.facts(), r.bytes(), *r.wire.on);
    return true;
}

// One command needs no sink.
[[gnu::always_inline]] inline bool plain_writer::write_to(std::size_t place, request& r) noexcept {
    const std::size_t size = r.bytes().size();
    connection* const on = connection_for(place, 1, size);
    if (on == nullptr || (on->may_have_ended() && !is_still_open(*on)) || !on->add_plain(r)) return false;
    note_written(r, engine_.next_number(), *on);
    count(1, size);
    if (!r.has_own_clock()) watch_deadline(r.deadline());
    return true;
}

[[gnu::always_inline]] inline connection* plain_writer::connection_for(std::size_t place, std::size_t commands,
                                                                       std::size_t bytes) const noexcept {
    if (engine_.tracks_all() || !engine_.limits().has_plenty_of_room(commands, bytes)) return nullptr;
    if (!engine_.order().idle()) return nullptr;
    connection* const on = engine_.nodes().connection_at(place);
    return on != nullptr && on->is_open_to(commands, bytes) ? on : nullptr;
}

std::uint64_t plain_writer::open_sink(std::size_t place, run& rest, std::uint64_t number) noexcept try {
    if (place >= sinks_.size()) {
        close_sinks(rest);
    } else if (node_sink& full = sinks_[place]; full.on != nullptr) {  // or at the end of the multiplexer's ring
        close_sink(full, rest);
        full.sink = full.on->open_sink(rest.kind);
        return number;
    }
    connection* const on = connection_for(place, rest.commands, rest.bytes);
    if (on == nullptr) return 0;
    if (on->may_have_ended()) {
        close_sinks(rest);
        if (!is_still_open(*on)) return 0;
    }
    if (place >= sinks_.size()) sinks_.resize(2 * router_.known_nodes());
    if (opened_ == nullptr) number = engine_.next_number();
    node_sink& to = sinks_[place];
    to = {.sink = on->open_sink(rest.kind), .on = on, .opened_before = std::exchange(opened_, &to)};
    return number;
} catch (const std::bad_alloc&) {
    return 0;
}

void plain_writer::close_sinks(run& rest) noexcept {
    for (; opened_ != nullptr; opened_ = opened_->opened_before) {
        close_sink(*opened_, rest);
        opened_->on = nullptr;
    }
}

[[gnu::always_inline]] inline void plain_writer::close_sink(node_sink& open, run& rest) noexcept {
    const auto added = open.on->close_sink(std::exchange(open.sink, {}));
    assert(added.requests <= rest.commands && added.bytes <= rest.bytes);
    count(added.requests, added.bytes);
    rest.commands -= added.requests;
    rest.bytes -= added.bytes;
    if (rest.tells != nullptr) rest.tells->written(*open.on, added.requests);
}

void plain_writer::count(std::size_t commands, std::size_t bytes) noexcept {
    engine_.limits().count(commands, bytes);
    engine_.counters().commands += commands;
}

// One timer serves all single commands. It is never later than a deadline, and a reply does not move it.
void plain_writer::watch_deadline(io::time_point deadline) noexcept {
    if (!scheduled() || deadline < due()) [[unlikely]]
        engine_.timers().add(*this, deadline);
}

void plain_writer::on_due(io::time_point now) noexcept {
    auto next = io::time_point::max();
    for (std::size_t place = 0; place < 2 * router_.known_nodes(); ++place) {
        if (connection* const c = engine_.nodes().connection_at(place)) next = std::min(next, c->track_overdue(now));
    }
    if (next != io::time_point::max()) engine_.timers().add(*this, next);
}

}  // namespace valkeyxx::clients
