#include "laws/caller.hpp"

#include <chrono>
#include <utility>

namespace valkeyxx::simulation::laws {

using namespace std::chrono_literals;

void caller::run_until(const bool& stop) {
    while (true) {
        stage_.servers.computer.sleep_for(random_.between(duration{}, stage_.plan.think));  // think time
        if (stop) return calls_.check_lent_memory();
        const auto first = static_cast<call_number>(stage_.calls.all().size() + 1);
        perform(random_.one_of(stage_.plan.activities));
        calls_.wait();
        if (stage_.has_fault(fault::hold_up) || stage_.has_fault(fault::cut_client)) overwrite_failed_write(first);
    }
}

// While the network may still deliver a write that has failed.
void caller::overwrite_failed_write(call_number first) {
    for (call_number n = first; stage_.calls.knows(n); ++n) {
        const call_record& r = stage_.calls.of(n);
        if (r.what != verb::set && r.what != verb::append) continue;
        if (r.by != party::old_client || !r.failure || !r.failure->may_have_run() || !r.seen.empty()) continue;
        calls_.run(draw(write_for(r.key), r.key));
        return;
    }
}

call_options caller::draw_options() {
    const option_shares& share = stage_.plan.shares;
    const auto ms = [this](int low, int high) { return std::chrono::milliseconds{random_.between(low, high)}; };
    call_options o;
    if (random_.percent(share.within))
        o.within = random_.percent(70) ? ms(1, random_.percent(50) ? 50 : 1000) : ms(1000, 30'000);
    if (o.within && stage_.plan.usual_limit != 0ms && random_.percent(90)) o.within = stage_.plan.usual_limit;
    if (random_.percent(share.read)) o.read = static_cast<read_from>(random_.below(5));
    if (random_.percent(share.at_most_stale)) o.at_most_stale = ms(0, 1000);
    if (random_.percent(share.confirmed)) o.confirmed_by = stage_.plan.servers.replicas > 1 ? random_.between(1, 2) : 1;
    o.unconfirmed = o.confirmed_by == 0 && random_.percent(share.unconfirmed);
    o.apart = random_.percent(share.apart);
    o.exactly_once = random_.percent(share.exactly_once);
    o.repeatable = !o.exactly_once && random_.percent(share.repeatable);  // both would be refused
    o.no_retry = random_.percent(share.no_retry);
    if (random_.percent(share.cancelled)) {
        o.cancelled_after = random_.between(duration{}, random_.percent(50) ? stage_.plan.round_trip() : duration{2s});
    }
    return o;
}

call_record caller::draw(verb what, std::size_t key) {
    call_record r;
    r.what = what;
    r.key = key;
    r.options = draw_options();
    const option_shares& share = stage_.plan.shares;
    if (what == verb::append && random_.percent(share.module))
        r.module_command = random_.percent(50) ? "SIM.APPEND" : "SIM.MOVABLE";
    if (random_.percent(share.target) && (what == verb::ping || !r.is_keyless())) {
        r.options.target = static_cast<aim>(what == verb::ping ? random_.between(4, 7) : random_.between(1, 3));
    }
    return r;
}

verb caller::any_read() {
    return stage_.plan.does(activity::cached_reads) && random_.percent(50) ? verb::cached_read : verb::read;
}

call_record caller::draw_data_command(std::size_t key) {
    return draw(random_.percent(55) ? write_for(key) : any_read(), key);
}

call_record caller::draw_blocking() {
    call_record r = draw(random_.percent(50) ? verb::pop : verb::move, stage_.queue_of(index_));
    if (random_.percent(70)) r.blocks_for = std::chrono::milliseconds{random_.between(100, 8000)};
    return r;
}

void caller::perform(activity what) {
    switch (what) {
        case activity::command:
            return command();
        case activity::burst:
            return burst();
        case activity::pipeline:
            return pipeline();
        case activity::transaction:
            return transaction(any_key(), nullptr, 0);
        case activity::session:
            return session();
        case activity::blocking:
            calls_.start(random_.percent(15) ? draw(verb::push, stage_.queue_of(random_.below(stage_.plan.callers)))
                                             : draw_blocking());
            return;
        case activity::publish: {
            const bool to_shard = stage_.plan.activities.size() > 1 && random_.percent(40);
            calls_.start(draw(to_shard ? verb::shard_publish : verb::publish, 0));
            return;
        }
        case activity::cached_reads:
            return cached_reads();
        case activity::several_nodes:
            return several_nodes();
        case activity::upkeep:
            return upkeep();
    }
}

// A caller may repeat a write that was not confirmed. The second attempt changes nothing.
void caller::command() {
    const call_record& first = calls_.run(random_.percent(5) ? draw(verb::echo, 0) : draw_data_command(any_key()));
    if (first.succeeded() || stage_.confirmations_for(first) == 0) return;
    call_record again = draw(verb::remove_nothing, first.key);
    again.about = first.number;
    calls_.start(std::move(again));
}

void caller::burst() {
    const auto size = random_.between<std::size_t>(2, stage_.plan.longest_burst);
    // So many tokens would make each read slow.
    call_record each = draw_data_command(size > 30 ? 1 + 2 * random_.below(stage_.data_keys() / 2) : any_key());
    const bool is_mixed = random_.percent(30);  // of reads, and of writes with and without confirmation or record
    for (std::size_t i = 0; i < size; ++i) {
        call_record next = each;
        if (is_mixed && each.writes() && random_.percent(60)) {
            next.options.confirmed_by = draw_options().confirmed_by;
            next.options.unconfirmed = next.options.confirmed_by == 0 && random_.percent(50);
            next.options.exactly_once = !next.options.repeatable && draw_options().exactly_once;
            if (random_.percent(40)) next.what = any_read();
            if (next.reads()) next.module_command = nullptr;
        }
        calls_.start(std::move(next));
    }
}

void caller::pipeline() {
    std::vector<call_record> commands;
    const std::size_t first_key = any_key();
    for (auto n = random_.between(1, 8); n != 0; --n) {
        commands.push_back(draw_data_command((first_key + random_.below(3)) % stage_.data_keys()));
    }
    if (stage_.plan.does(activity::blocking) && random_.percent(15)) commands.push_back(draw_blocking());
    if (stage_.plan.does(activity::several_nodes) && random_.percent(15))
        commands.push_back(draw(verb::read_many, first_key));
    for (call_record& r : commands) r.options.cancelled_after.reset();
    calls_.start_pipeline(std::move(commands), random_.percent(30) ? draw_options() : call_options{});
}

// transaction::add() refuses the other options of a command.
void caller::transaction(std::size_t key, tested_session* in, call_number session) {
    std::vector<call_record> commands;
    const bool spans_slots = in == nullptr && !stage_.plan.is_cluster() &&
                             stage_.settings().repeat == repeat_policy::exactly_once && random_.percent(30);
    for (auto n = random_.between(1, 3); n != 0; --n) {
        call_record r = draw(spans_slots           ? verb::remove_nothing
                             : random_.percent(70) ? write_for(key)
                                                   : verb::read,
                             key);
        r.options = {.within = {},
                     .read = {},
                     .at_most_stale = {},
                     .exactly_once = r.options.exactly_once,
                     .no_retry = r.options.no_retry,
                     .cancelled_after = {}};
        r.module_command = nullptr;
        r.batch = session;
        commands.push_back(std::move(r));
    }
    calls_.start_transaction(std::move(commands), draw_options(), in);
}

void caller::session() {
    const auto own = client_.new_session();
    const bool blocks = stage_.plan.does(activity::blocking) && random_.percent(20);
    const std::size_t key = blocks ? stage_.queue_of(index_) : any_key();
    call_record watch;
    watch.what = verb::watch;
    watch.key = key;
    watch.how = way::session;
    const call_record& first = calls_.run(std::move(watch), own.get());
    if (!first.succeeded()) return;
    call_record next = blocks ? draw_blocking() : draw_data_command(key);
    next.how = way::session;
    next.batch = first.number;
    next.options.cancelled_after.reset();
    if (!calls_.run(std::move(next), own.get()).succeeded() || blocks) return;
    if (random_.percent(70)) {
        transaction(key, own.get(), first.number);
    } else {
        own_transaction(key, *own, first.number);
    }
    calls_.wait();
}

// MULTI, one write and EXEC as single commands.
void caller::own_transaction(std::size_t key, tested_session& in, call_number session) {
    call_number write = 0;
    for (const verb what : {verb::multi, write_for(key), verb::exec}) {
        call_record r = draw(what, key);
        const int replicas = r.options.confirmed_by;
        r.how = r.writes() ? way::queued : way::session;
        r.batch = session;
        r.about = write;
        r.options.cancelled_after.reset();
        if (!r.writes()) r.options = {};
        if (what == verb::exec) r.options.confirmed_by = replicas;
        const call_record& sent = calls_.run(std::move(r), &in);
        if (!sent.succeeded()) return;
        if (sent.writes()) write = sent.number;
    }
}

// Those of an asynchronous client miss together. Some start when the first has filled the cache, while a write between
// them is still in progress.
void caller::cached_reads() {
    const std::size_t key = random_.below(3);
    const auto first = static_cast<call_number>(stage_.calls.all().size() + 1);
    const bool writes_between = random_.percent(40);
    const int count = random_.between(writes_between ? 3 : 1, 4);
    for (int i = 0; i < count; ++i) {
        const bool writes = writes_between ? i == 1 : random_.percent(10);
        calls_.start(draw(writes ? write_for(key) : verb::cached_read, key));
        if (writes_between && writes) calls_.wait_for(stage_.calls.of(first));
    }
}

void caller::several_nodes() {
    if (random_.percent(60)) {
        calls_.start(draw(verb::read_many, any_key()));
        return;
    }
    call_record ping = draw(verb::ping, 0);
    ping.options.cancelled_after.reset();
    if (random_.percent(50)) {
        calls_.start(std::move(ping));
    } else {
        calls_.start_on_each_primary(std::move(ping));
    }
}

void caller::upkeep() {
    using chore = tested_client::chore;
    const chore what = random_.percent(3) ? chore::disconnect : static_cast<chore>(random_.below(4));
    if (what == chore::disconnect) stage_.history.note_disconnect();
    client_.perform(what, stage_.name_of(random_.below(3)));
}

}  // namespace valkeyxx::simulation::laws
