#include "servers/node.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "machine/work.hpp"
#include "servers/blocking.hpp"
#include "servers/request_reader.hpp"
#include "servers/server.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {

node::node(world& w, int index, place where)
    : at{where},
      data(w.keys.keys().size()),
      world_{w},
      index_{index},
      id_{std::to_string(w.deployment * 10'000 + index)} {
    id_.insert(0, 40 - id_.size(), '0');
    begin_history(0);
    world_.net.listen(at.on_network(), *this);
}

std::string node::name() const {
    return (world_.deployment == 0 ? "n" : "other") + std::to_string(index_) + ".sim";
}

bool node::cluster_down() const {
    return isolated || reset || refuses || scheduler::now() < ready_again ||
           (world_.settings.full_coverage && sees.uncovered());
}

claim node::word() const {
    claim c{.node = index_, .version = version, .epoch = epoch, .primary = primary, .at = at, .chunks = {}};
    if (!is_primary()) return c;
    for (std::size_t i = 0; i < sees.owners().size(); ++i) {
        if (sees.owners()[i] == index_) c.chunks.push_back(static_cast<chunk_index>(i));
    }
    return c;
}

listener::door node::at_the_door() const noexcept {
    switch (state_) {
        case process::up:
        case process::stopped:
            return door::open;
        case process::down:
            return door::refused;
        case process::frozen:
        case process::off:
            break;
    }
    return door::silent;
}

duration node::latency() noexcept {
    return world_.random.between(world_.settings.near, world_.settings.far) + distance;
}

bool node::suffers(fault from) const {
    const int chance = trouble[static_cast<std::size_t>(from)];
    if (chance == 0) return false;
    if (!in_script_) return world_.random.percent(chance);
    auto& decided = (*in_script_)[static_cast<std::size_t>(from)];
    if (!decided) decided = world_.random.percent(chance);
    return *decided;
}

void node::accepted(const std::shared_ptr<link>& from) {
    if (suffers(fault::crowded) || open_clients() >= most_clients) {
        from->reply("-ERR max number of clients reached\r\n");
        from->close_by_server();
        return;
    }
    from->state().authenticated = world_.settings.client.password.empty() && !suffers(fault::locked_out);
    from->state().id = ++clients_;
    from->state().since = scheduler::now();
    from->state().began_at_replica = !is_primary();
    links_.push_back(from);
}

link* node::client(std::int64_t id) const {
    const auto found = std::find_if(links_.begin(), links_.end(),
                                    [id](const auto& l) { return l->open_at_server() && l->state().id == id; });
    return found == links_.end() ? nullptr : found->get();
}

void node::heard(link& from) {
    if (state_ != process::up) return;
    if (command_time != duration{}) {
        line_up(from);
        return;
    }
    if (slowness == duration{}) {
        serve(from);
        return;
    }
    busy_until_ = std::max(busy_until_, scheduler::now()) + slowness;
    world_.time.at(busy_until_, [this, l = from.shared_from_this()] {
        if (state_ == process::up) serve(*l);
    });
}

void node::end_slowness() {
    if (std::exchange(slowness, {}) == duration{} || command_time != duration{}) return;
    busy_until_ = scheduler::now();
    const auto all = links_;  // a command may end connections
    for (const auto& l : all) heard(*l);
}

void node::serve(link& from) {
    for (bool has_more = true; has_more;) {
        has_more = run_requests(from);
        unblock();
    }
}

bool node::has_element_for_waiter() const {
    return std::any_of(blocked_.begin(), blocked_.end(), [this](const auto& l) {
        const blockage& b = *l->state().blocked;
        return l->open_at_server() && b.waits_for == blockage::reason::element && !read(b.key).empty();
    });
}

bool node::run_requests(link& from) {
    if (!from.open_at_server()) return false;
    out_.clear();
    from.read_by_server();
    server_session& s = from.state();
    request_reader requests{s.unread};
    std::size_t answered = 0;
    serving_ = &from;
    bool yields = false;
    while (!s.blocked && !s.closes && !yields) {
        const auto* const words = requests.next();
        if (words == nullptr) break;
        answer(world_, *this, s, *words, out_);
        out_ += std::exchange(pushes_, {});
        s.was_blocked.reset();
        if (s.blocked) {
            blocked_.push_back(from.shared_from_this());
        } else {
            answered = requests.consumed();
            yields = has_element_for_waiter();
        }
    }
    serving_ = nullptr;
    s.unread.erase(0, answered);
    from.reply(out_);
    if (s.closes) from.close_by_server();
    if (!yields) close_if_ended(from);
    return yields;
}

// A command that goes on may end the wait of another one.
void node::unblock() {
    while (true) {
        std::erase_if(blocked_, [](const auto& l) { return !l->open_at_server(); });
        std::optional<std::vector<std::int64_t>> acknowledged;
        const auto due = std::ranges::find_if(
            blocked_, [&](const auto& l) { return blocking::is_over(world_, *this, l->state(), acknowledged); });
        if (due == blocked_.end()) return;
        const std::shared_ptr<link> next = *due;
        blocked_.erase(due);
        next->state().was_blocked = std::exchange(next->state().blocked, std::nullopt);
        serve(*next);
    }
}

void node::review() {
    if (!runs()) return;
    if (!world_.settings.single) listeners.end_foreign_subscriptions(world_);
    unblock();
}

void node::push(link& to, std::string_view bytes) {
    if (&to == serving_) {
        pushes_ += bytes;
    } else {
        to.reply(bytes);
    }
}

bool node::run_for_other_client(const std::vector<std::string_view>& words) {
    if (!runs() || scheduler::now() < paused_until) return false;
    server_session other;
    other.authenticated = true;
    std::string reply;
    // The caller may be a simulated thread, but this is no work of the client.
    const bool counted = std::exchange(client_work.counts, false);
    answer(world_, *this, other, words, reply);
    unblock();
    client_work.counts = counted;
    return !reply.starts_with('-');
}

void node::line_up(link& from) {
    from.read_by_server();
    server_session& s = from.state();
    request_reader requests{std::string_view{s.unread}.substr(s.in_line)};
    while (requests.next() != nullptr) {
        busy_until_ = std::max(busy_until_, scheduler::now()) + command_time;
        world_.time.at(busy_until_, [this, l = from.shared_from_this()] { serve_next(*l); });
    }
    s.in_line += requests.consumed();
    close_if_ended(from);
}

void node::serve_next(link& from) {
    if (!from.open_at_server()) return;
    out_.clear();
    server_session& s = from.state();
    request_reader requests{s.unread};
    answer(world_, *this, s, *requests.next(), out_);
    s.unread.erase(0, requests.consumed());
    s.in_line -= requests.consumed();
    from.reply(out_);
    close_if_ended(from);
}

void node::close_if_ended(link& from) {
    if (from.ended_by_client() && from.state().in_line == 0) from.close_by_server();
    if (!from.open_at_server()) std::erase_if(links_, [&](const auto& l) { return l.get() == &from; });
}

void node::become(process p) {
    const process before = std::exchange(state_, p);
    world_.log([&] {
        static constexpr const char* names[] = {"runs", "is stopped", "is frozen", "has crashed", "is off"};
        return name() + " " + names[static_cast<std::size_t>(p)];
    });
    switch (p) {
        case process::up:
            if (before == process::down || before == process::off) ++restarts_;
            if (before == process::frozen) world_.net.resume(*this);
            if (before == process::frozen || before == process::stopped) {
                for (const auto& l : std::vector{links_}) command_time == duration{} ? serve(*l) : line_up(*l);
                listeners.deliver_held();
            }
            break;
        case process::stopped:
        case process::frozen:
            break;
        case process::down:
            paused_until = {};
            scripts.clear();
            clients_ = 0;
            drop_clients();
            break;
        case process::off:
            paused_until = {};
            scripts.clear();
            clients_ = 0;
            for (const auto& l : std::exchange(links_, {})) l->vanish();
            break;
    }
}

std::string node::run_id() const {
    const std::string text = std::to_string(restarts_) + "a" + std::to_string(world_.deployment * 10'000 + index_);
    return std::string(40 - text.size(), '0') + text;
}

void node::drop_clients() {
    for (const auto& l : std::exchange(links_, {})) l->close_by_server();
}

void node::move_to(place where) {
    if (where == at) return;
    world_.net.unlisten(at.on_network());
    at = where;
    world_.net.listen(at.on_network(), *this);
}

void node::start_at(place where) {
    move_to(where);
    become(process::up);
    world_.net.resume(*this);
}

void node::put(std::size_t key, holding now, cause why) {
    log.push_back({.when = scheduler::now(),
                   .key = key,
                   .now = std::move(now),
                   .moved = why == cause::migration,
                   .written = why == cause::command});
    apply(log.back());
}

const std::string& node::read(std::size_t key) const {
    static const std::string nothing;
    if (key >= data.size()) return nothing;
    const holding& h = data[key];
    return h.until == std::chrono::milliseconds{} || date() < h.until ? h.value : nothing;
}

void node::write(std::size_t key, std::string value) {
    put(key, {.value = std::move(value), .until = {}, .effects = data[key].effects, .writes = data[key].writes},
        cause::command);
}

void node::write_for(std::chrono::milliseconds time, std::size_t key, std::string value) {
    put(key, {.value = std::move(value), .until = date() + time, .effects = {}}, cause::command);
}

void node::note_effect(std::size_t key, std::uint64_t execution) {
    holding h = data[key];
    h.effects = world_.commands.pasts().after(h.effects, execution);
    put(key, std::move(h));
}

void node::note_writes(std::size_t key, past writes) {
    holding h = data[key];
    h.writes = writes;
    put(key, std::move(h));
}

void node::hand_over(std::size_t key, node& to) {
    holding h = key < data.size() ? data[key] : holding{};
    const holding there = key < to.data.size() ? to.data[key] : holding{};
    h.effects = world_.commands.pasts().joined(h.effects, there.effects);
    h.writes = world_.reads.pasts().joined(h.writes, there.writes);
    if (read(key).empty()) {  // if it was made meanwhile, then there
        h.value = there.value;
        h.until = there.until;
    } else if (h.until != std::chrono::milliseconds{}) {
        h.until += to.date() - date();  // what is sent is the time that is left
    }
    if (h.value.empty() && h.effects == past{} && h.writes == past{}) return;
    to.put(key, std::move(h), cause::migration);
    put(key, {}, cause::migration);
}

}  // namespace valkeyxx::simulation
