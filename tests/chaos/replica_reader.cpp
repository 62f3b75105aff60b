#include "chaos/replica_reader.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

std::string label_of(freshness asked) {
    if (asked == freshness::none) return "replica reads without a promise";
    return asked == freshness::bound ? "replica reads with a bound" : "replica reads of own writes";
}

}  // namespace

replica_reader::replica_reader(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses,
                               freshness asked, std::chrono::milliseconds bound)
    : user{30},
      name_{std::move(name)},
      label_{label_of(asked)},
      counts_{counts},
      random_{seed},
      way_{way},
      losses_{losses},
      asked_{asked},
      bound_{bound} {
    for (std::size_t tag = 0; tag < tag_count; ++tag) renew(tag);
}

void replica_reader::renew(std::size_t tag) {
    counters_.at(tag) = {.key = name_ + tag_text(tag) + std::to_string(++last_key_), .begun = losses_.now()};
}

bool replica_reader::round() {
    rest(std::chrono::microseconds{random_.below(8000)});
    if (random_.below(1000) == 0) rest(std::chrono::milliseconds{random_.below(1500)});  // the program pauses
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        if (losses_.since(counters_.at(tag).begun, tag) && !losses_.active(tag)) renew(tag);
    }
    std::vector<std::size_t> tags{random_.below(tag_count)};
    if (random_.below(12) == 0 && !count_up(tags.front())) return false;
    while (random_.below(4) == 0) tags.push_back(random_.below(tag_count));
    return read(tags);
}

// Seldom in a way that does not tell the client which slots are written: replicas would never be known to have it all.
bool replica_reader::count_up(std::size_t tag) {
    counter& c = counters_.at(tag);
    const auto increment = raw("INCR", c.key);
    const auto form = random_.below(30);
    const auto called = clock::now();
    const auto replies = watched([&] {
        if (form == 0) return way_.run({raw("EVAL", "return redis.call('INCR', KEYS[1])", "1", c.key)});
        if (form < 4) return way_.run_together({increment}, form == 1);
        if (form < 12) return way_.run({increment, raw("GET", c.key)});
        return way_.run({increment});
    });
    if (!replies.front()) return false;
    c.writes.push_back({decode<std::int64_t>(replies.front()->view()).value(), clock::now()});
    if (replies.size() == 2 && replies.back()) judge(tag, *replies.back(), called, bound_);
    return true;
}

bool replica_reader::read(const std::vector<std::size_t>& tags) {
    const bool own_bound = asked_ == freshness::bound && random_.below(4) == 0;
    const auto bound = own_bound ? std::chrono::milliseconds{random_.below(1500)} : bound_;
    commands_of_a_call all;
    for (const auto tag : tags) {
        const auto one = raw("GET", counters_.at(tag).key);
        all.push_back(own_bound ? one.at_most_stale(bound) : one);
    }
    const auto called = clock::now();
    const auto replies = watched([&] { return way_.run(all); });
    for (std::size_t i = 0; i < tags.size(); ++i) {
        if (replies[i]) judge(tags[i], *replies[i], called, bound);
    }
    return std::all_of(replies.begin(), replies.end(), [](const auto& each) { return static_cast<bool>(each); });
}

void replica_reader::judge(std::size_t tag, const value& found, clock::time_point called,
                           std::chrono::milliseconds bound) {
    counter& c = counters_.at(tag);
    if (losses_.since(c.begun, tag)) return counts_.add(label_ + ", not checked during a failover");
    counts_.add(label_ + ", checked");
    const std::int64_t seen = found.view().is_null() ? 0 : decode<std::int64_t>(found.view()).value();
    const auto missed =
        std::find_if(c.writes.begin(), c.writes.end(), [seen](const write& each) { return each.value > seen; });
    if (missed == c.writes.end()) return;
    const auto age = called - missed->acknowledged;
    if (asked_ == freshness::none || (asked_ == freshness::bound && age < bound)) {
        return counts_.add(label_ + ", missed a write and may do so");
    }
    const auto in_ms = std::chrono::duration_cast<std::chrono::milliseconds>(age).count();
    throw std::runtime_error(
        "GET " + c.key + " (slot " + std::to_string(key_slot(c.key)) + ") has returned " + std::to_string(seen) +
        ", although " + std::to_string(missed->value) + " was acknowledged " + std::to_string(in_ms) +
        " ms before the call, with " +
        (asked_ == freshness::bound ? "a bound of " + std::to_string(bound.count()) + " ms" : "read_own_writes"));
}

// A client that always asked the primary would keep every promise.
void replica_reader::conclude() {
    const auto before = way_.reads().replica;
    testing::poll_until(
        "a replica to answer " + name_ + " (" + label_ + ")",
        [&] {
            try {
                read({random_.below(tag_count)});
            } catch (const std::runtime_error& broken) {
                throw testing::give_up{broken.what()};
            }
            return way_.reads().replica > before;
        },
        std::chrono::seconds{30});
    const read_stats r = way_.reads();
    counts_.add(label_ + ", by a replica", r.replica);
    for (const auto& [why, times] : {std::pair{"preference", r.preference}, std::pair{"no_replica", r.no_replica},
                                     std::pair{"staleness", r.staleness}, std::pair{"own_write", r.own_write},
                                     std::pair{"unknown", r.unknown}, std::pair{"retry", r.retry}}) {
        if (times != 0) counts_.add(label_ + ", by the primary (" + why + ")", times);
    }
}

void add_replica_readers(load& to, const std::vector<face_kind>& kinds, const risks& losses, std::uint64_t seed) {
    base::random random{seed};
    const auto add = [&](face_kind kind, freshness asked) {
        const std::chrono::milliseconds bound{asked == freshness::bound ? random.between(200, 1000) : 0};
        face& way = to.private_face(kind, [&](config& settings) {
            settings.reads = random.below(4) == 0 ? read_from::round_robin : read_from::prefer_replica;
            settings.max_staleness = bound;
            settings.read_own_writes = asked == freshness::own_writes;
        });
        to.add<replica_reader>(way, losses, asked, bound);
    };
    for (const auto kind : kinds) {
        add(kind, freshness::bound);
        add(kind, freshness::own_writes);
    }
    add(kinds.front(), freshness::none);
}

}  // namespace valkeyxx::chaos
