// A node as the source of a replication stream, and as its receiver.
#include "servers/node.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {

void node::begin_history(std::int64_t offset) {
    stream.now = {
        .id = dice{(static_cast<std::uint64_t>(world_.deployment * 10'000 + index_) << 32U) + ++histories_}.number(),
        .offset = offset};
    stream.promoted_at = stream.restarted_at = {};
    stream.synchronized_at = {};
}

void node::take_over_stream() {
    const stream_place before = stream.now;
    begin_history(before.offset);
    stream.departures.clear();
    ++log_number;
    log.clear();
    if (!world_.settings.replica_reads) return;
    stream.promoted_at = before;
    inherited_ = data;
}

void node::restart_stream() {
    if (!world_.settings.replica_reads) return;
    if (is_primary()) {
        // It keeps its data, and its new offsets overlap with those that its replicas have.
        const stream_place before = stream.now;
        begin_history(world_.random.between<std::int64_t>(0, stream.now.offset));
        stream.restarted_at = before;
        std::erase_if(stream.departures, [](const auto& d) { return !d.second.done; });
        return;
    }
    begin_history(1);
    stream.departures.clear();
    if (!world_.settings.replicas_persist) data.assign(data.size(), {});
    source = nobody;
    position = 0;
    linked = false;
}

void node::announce(chunk_index c, departure news) {
    if (!world_.settings.replica_reads || !is_primary()) return;
    news.when = scheduler::now();
    log.push_back({.when = news.when, .key = 0, .now = {}, .slots = {{c, news}}});
    apply(log.back());
}

void node::pass_to_replicas(publication message) {
    log.push_back({.when = scheduler::now(), .key = 0, .now = {}, .message = std::move(message)});
    apply(log.back());
}

void node::apply(const change& c) {
    reached_[stream.now.id] = ++stream.now.offset;
    if (c.message) {
        if (!is_primary()) listeners.deliver(*c.message);
    } else if (!c.slots) {
        if (c.key >= data.size()) data.resize(c.key + 1);
        if (c.written || data[c.key].value != c.now.value) listeners.changed(world_, c.key);
        data[c.key] = c.now;
    } else if (c.slots->second.to == nobody) {
        stream.departures.erase(c.slots->first);
    } else {
        stream.departures[c.slots->first] = c.slots->second;
    }
}

bool node::has_reached(stream_place place) const {
    const auto found = reached_.find(place.id);
    return found != reached_.end() && found->second >= place.offset;
}

const departure* node::departure_of(chunk_index c) const {
    const auto found = stream.departures.find(c);
    if (found == stream.departures.end()) return nullptr;
    const bool is_back = found->second.done && sees.claimed(c) && sees.of(sees.owner(c)).epoch > found->second.epoch;
    return is_back ? nullptr : &found->second;
}

void node::replicate(const node& from, bool reached) {
    const auto now = scheduler::now();
    if (now < stream.stalled_until) return;
    linked = reached && now >= stream.unlinked_until;
    if (!linked) stream.synchronized_at = {};
    if (!linked || loading()) return;
    if (world_.settings.replica_reads && stream.now.id != from.stream.now.id) linked = join_history(from);
    if (linked) catch_up(from);
}

bool node::join_history(const node& from) {
    using namespace std::chrono_literals;
    const stream_place fork = from.stream.promoted_at;
    if (stream.now.id == fork.id && stream.now.offset <= fork.offset) {
        world_.log([&] { return name() + " continues its stream at " + from.name(); });
        copy_from(from, from.inherited_, 0);
        reached_[fork.id] = reached_[stream.now.id] = stream.now.offset = fork.offset;
        stream.departures.clear();
        return true;
    }
    if (stream.synchronized_at == time_point{}) {
        stream.synchronized_at = scheduler::now() + world_.random.between(duration{}, duration{600ms});
    }
    return scheduler::now() >= stream.synchronized_at;
}

void node::copy_from(const node& from, const std::vector<holding>& all, std::size_t place_in_log) {
    data = all;
    has_data_of_other_shard = false;
    source = from.index();
    source_log = from.log_number;
    position = place_in_log;
    stream.now = from.stream.now;
    stream.departures = from.stream.departures;
    stream.synchronized_at = {};
}

void node::catch_up(const node& from, bool all) {
    using namespace std::chrono_literals;
    if (source != from.index() || source_log != from.log_number || stream.now.id != from.stream.now.id) {
        world_.log([&] { return name() + " loads all data of " + from.name(); });
        copy_from(from, from.data, from.log.size());
        reached_[stream.now.id] = stream.now.offset;
        if (const stream_place kept = from.stream.restarted_at; kept.id != 0) reached_[kept.id] = kept.offset;
        listeners.all_changed();
        loading_until = scheduler::now() + world_.random.between(duration{5ms}, duration{200ms});
        return;
    }
    for (; position < from.log.size(); ++position) {
        const change& c = from.log[position];
        if (!all && c.when + lag > scheduler::now()) break;
        apply(c);
    }
}

}  // namespace valkeyxx::simulation
