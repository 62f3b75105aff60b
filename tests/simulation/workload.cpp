#include "workload.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::simulation {

// Calls of a caller who does not wait for one before starting the next: for one slot, or the pipelines of a stream.
struct workload::burst {
    std::uint32_t caller;
    std::uint32_t number;  // among the batches
    std::vector<std::size_t> keys;
    std::size_t left;  // calls still to be made
    std::size_t under_way = 0;
    std::shared_ptr<driven_client::stream> stream = {};
    command_number first = 0;  // of the stream
};

void workload::start() {
    left_ = world_.settings.commands;
    for (std::uint32_t c = 0; c < world_.settings.callers; ++c) done(c);
    if (world_.settings.replica_reads) write_as_another_client();
}

void workload::done(std::uint32_t caller) {
    if (left_ == 0 || caller == nobody_waits) return;
    const auto pause = world_.random.between(duration{}, world_.settings.think);
    world_.time.after(pause, [this, caller] { next(caller); });
}

void workload::ended(std::uint32_t caller, const burst_owner& of) {
    --under_way_;
    if (!of) {
        done(caller);
    } else if (--of->under_way == 0 && of->left == 0) {
        done(caller);
    }
}

void workload::next(std::uint32_t caller) {
    if (left_ == 0) return;
    if (world_.random.percent(world_.settings.pipeline_percent)) {
        if (world_.random.percent(world_.settings.stream_percent)) {
            start_stream(caller);
        } else {
            start_pipeline(caller);
        }
    } else if (world_.random.percent(world_.settings.burst_percent)) {
        start_burst(caller);
    } else if (world_.random.percent(world_.settings.transaction_percent)) {
        start_transaction(caller);
    } else {
        start_one(caller, world_.random.below(world_.keys.keys().size()), touch::try_all);
    }
}

driven_client::call_options workload::begin_call(command_number first, std::uint32_t caller, const burst_owner& of) {
    ++under_way_;
    if (of) ++of->under_way;
    driven_client::call_options how{.done = [this, caller, of] { ended(caller, of); }};
    if (of) how.part_of = of->stream;
    // No interface cancels one pipeline of a stream.
    if (caller != nobody_waits && !how.part_of && world_.random.percent(world_.settings.cancel_percent)) {
        // While it is on its way, or while it waits for something that takes longer.
        const duration latest =
            world_.random.percent(60) ? 2 * world_.settings.far : world_.settings.client.command_timeout / 2;
        world_.time.after(world_.random.between(duration{}, latest), [this, first] { client_.cancel(first); });
    }
    return how;
}

std::optional<std::chrono::milliseconds> workload::own_limit(std::uint32_t caller) {
    if (caller == nobody_waits || !world_.random.percent(world_.settings.within_percent)) return std::nullopt;
    const std::int64_t longest = world_.random.percent(50) ? 30 : 2 * world_.settings.client.command_timeout.count();
    return std::chrono::milliseconds{world_.random.between<std::int64_t>(1, longest)};
}

void workload::start_one(std::uint32_t caller, std::size_t key, touch how, const burst_owner& of) {
    if (left_ != 0 && caller != nobody_waits) --left_;
    auto command = make(caller, key, of ? of->number : 0, how);
    const auto n = static_cast<command_number>(world_.commands.all().size());
    world_.log([&] { return "start " + world_.commands.describe(n); });
    client_.start(n, std::move(command), begin_call(n, caller, of));
}

void workload::start_pipeline(std::uint32_t caller, const burst_owner& of) {
    const std::size_t longest = of && !of->stream ? 3 : world_.settings.longest_pipeline;
    const std::size_t size = std::min(left_, world_.random.between<std::size_t>(1, longest));
    left_ -= size;
    pipeline commands;
    const auto first = static_cast<command_number>(world_.commands.all().size() + 1);
    const std::uint32_t number = of ? of->number : ++batches_;
    if (of && of->stream && of->first == 0) of->first = first;
    time_point last_deadline{};
    // Few keys, so that many of the commands concern the same one.
    const std::size_t some = world_.random.between<std::size_t>(1, 6);
    const std::size_t from = world_.random.below(world_.keys.keys().size());
    for (std::size_t i = 0; i < size; ++i) {
        const std::size_t key =
            of ? world_.random.one_of(of->keys) : (from + world_.random.below(some)) % world_.keys.keys().size();
        commands.add(command<value>{make(caller, key, number, touch::try_all)});
        record& r = world_.commands.of(static_cast<command_number>(first + i));
        r.pipeline = of && of->stream ? of->first : first;
        r.stream = of ? of->first : 0;
        last_deadline = std::max(last_deadline, r.deadline);
    }
    // The caller gets all results together.
    for (std::size_t i = 0; i < size; ++i)
        world_.commands.of(static_cast<command_number>(first + i)).deadline = last_deadline;
    world_.log([&] { return "pipeline of " + std::to_string(size) + " from " + world_.commands.describe(first); });
    client_.start(first, std::move(commands), begin_call(first, caller, of));
}

void workload::start_burst(std::uint32_t caller) {
    const auto& keys = world_.keys.keys();
    const std::size_t key = world_.random.below(keys.size());
    auto b = std::make_shared<burst>(
        burst{.caller = caller, .number = ++batches_, .keys = {}, .left = world_.random.between<std::size_t>(2, 12)});
    for (std::size_t k = 0; k < keys.size(); ++k) {
        if (keys[k].slot == keys[key].slot) b->keys.push_back(k);
    }
    go_on(b);
}

void workload::start_stream(std::uint32_t caller) {
    auto b = std::make_shared<burst>(
        burst{.caller = caller, .number = ++batches_, .keys = {}, .left = world_.random.between<std::size_t>(2, 6)});
    b->stream = driven_client::make_stream();
    for (auto n = world_.random.between<std::size_t>(1, 6); n != 0; --n) {
        b->keys.push_back(world_.random.below(world_.keys.keys().size()));
    }
    go_on(b);
}

void workload::go_on(const burst_owner& b) {
    b->left = left_ == 0 ? 0 : b->left - 1;
    if (left_ == 0) return;  // nobody starts anything any more
    if (b->stream || world_.random.percent(15)) {
        start_pipeline(b->caller, b);
    } else {
        start_one(b->caller, world_.random.one_of(b->keys), touch::try_all, b);
    }
    if (b->left == 0) return;
    const auto gap = world_.random.between(duration{}, world_.settings.burst_gap);
    world_.time.after(gap, [this, b] { go_on(b); });
}

void workload::touch_chunks(std::size_t count, touch how) {
    const auto& chunks = world_.keys.chunks();
    for (std::size_t i = 0; i < count; ++i) {
        const chunk& c = chunks[next_chunk_++ % chunks.size()];
        start_one(nobody_waits, c.keys[world_.random.below(c.keys.size())], how);
    }
}

}  // namespace valkeyxx::simulation
