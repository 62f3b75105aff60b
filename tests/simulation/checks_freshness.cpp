// Whether reads have kept their bound on staleness, and have seen the client's own writes.
#include <algorithm>
#include <string>

#include "checks.hpp"

namespace valkeyxx::simulation {
namespace {

// What a read has missed, from the best case to the worst.
enum class miss : std::uint8_t { nothing, lost, deposed, returned, broken };

struct finding {
    miss kind = miss::nothing;
    std::string what = {};  // if it is broken
};

std::string in_ms(time_point t) {
    return std::to_string(std::chrono::duration<double, std::milli>(t - scheduler::start).count());
}

// One run of a read, compared with the writes of its key.
class read_judge {
  public:
    read_judge(world& w, command_number n, const freshness::sight& s, const std::vector<std::uint64_t>& writes_of_key)
        : world_{w},
          number_{n},
          read_{w.commands.of(n)},
          sight_{s},
          writes_{writes_of_key},
          seen_{w.reads.pasts().executions(s.seen)} {}

    finding judge() {
        for (const auto number : writes_) {
            if (has_seen(number)) continue;
            if (read_.bound && at(number).when < read_.submitted - *read_.bound) {
                note(number, read_.submitted - *read_.bound,
                     "a read breaks its bound of " + std::to_string(read_.bound->count()) + " ms");
            }
            if (read_.own_writes) judge_own(number);
        }
        return worst_;
    }

    [[nodiscard]] bool is_stale() const {
        return std::any_of(writes_.begin(), writes_.end(), [this](auto number) {
            return !has_seen(number) && at(number).when < read_.submitted && holds(sight_.at_owner, number);
        });
    }

  private:
    [[nodiscard]] const freshness::write& at(std::uint64_t number) const { return world_.reads.writes()[number - 1]; }
    [[nodiscard]] bool has_seen(std::uint64_t number) const {
        return std::binary_search(seen_.begin(), seen_.end(), number);
    }
    [[nodiscard]] bool holds(past p, std::uint64_t number) const {
        const auto all = world_.reads.pasts().executions(p);
        return std::binary_search(all.begin(), all.end(), number);
    }

    // The command that a part without a number belongs to; 0: none that has succeeded.
    [[nodiscard]] command_number whole_of(const freshness::write& part) const {
        for (command_number n = 1; n < number_; ++n) {
            const record& r = world_.commands.of(n);
            if (r.several_slots && r.what == operation::del && r.has_key(part.key) && !r.failure &&
                r.submitted <= part.when && part.when <= r.done) {
                return n;
            }
        }
        return 0;
    }

    void judge_own(std::uint64_t number) {
        const freshness::write& missed = at(number);
        if (missed.foreign) return;
        const command_number n = missed.by != 0 ? missed.by : whole_of(missed);
        if (n == 0 || n > number_) return;
        const record& r = world_.commands.of(n);
        if (r.failure || missed.when > r.done) return;  // a copy that comes late was not acknowledged
        if (r.done < read_.submitted) {
            note(number, missed.when, "a read misses an own write");
        } else if (precedes_in_pipeline(r)) {
            // One run of it is enough.
            const auto first = *std::find_if(writes_.begin(), writes_.end(), [&](auto w) { return at(w).by == n; });
            const bool seen = std::any_of(seen_.begin(), seen_.end(), [&](auto w) { return at(w).by == n; });
            if (!seen && number == first) note(number, missed.when, "a read misses an own write of its pipeline");
        }
    }

    [[nodiscard]] bool precedes_in_pipeline(const record& r) const {
        return r.pipeline != 0 && r.pipeline == read_.pipeline && !r.several_slots && !read_.several_slots &&
               world_.settings.client.repeat != repeat_policy::at_least_once;
    }

    // `since`: a sample that the client takes from this time on can make it trust a replica.
    [[nodiscard]] miss classify(std::uint64_t number, time_point since) const {
        if (at(number).when > sight_.when) return miss::broken;
        if (world_.nodes.data_was_lost(world_.keys.chunk_with(sight_.key))) {
            if (!holds(sight_.at_owner, number)) return miss::lost;
            if (!sight_.by_replica) return miss::deposed;
            for (const freshness::sample& s : world_.reads.samples()) {
                if (s.stream != sight_.stream || s.when < since || s.when > sight_.when) continue;
                const auto& key = s.keys[sight_.key];
                if (key.answers && !holds(key.has, number)) return key.owns ? miss::lost : miss::deposed;
            }
        }
        const bool unnoticed = sight_.returned && !world_.reads.noticed(sight_.key, *sight_.returned, read_.submitted);
        return unnoticed ? miss::returned : miss::broken;
    }

    void note(std::uint64_t number, time_point since, const std::string& what) {
        const miss kind = classify(number, since);
        if (kind <= worst_.kind) return;
        worst_.kind = kind;
        if (kind != miss::broken) return;
        const freshness::write& missed = at(number);
        worst_.what = what + ": " + world_.commands.describe(number_) + "; at " + in_ms(sight_.when) + " the " +
                      (sight_.by_replica ? "replica " : "primary ") + world_.nodes.at(sight_.node).name() +
                      " lacks the write of key " + std::to_string(missed.key) + " at " + in_ms(missed.when) + " by " +
                      (missed.foreign ? "another client" : "#" + std::to_string(missed.by));
    }

    world& world_;
    command_number number_;
    const record& read_;
    const freshness::sight& sight_;
    const std::vector<std::uint64_t>& writes_;
    std::vector<std::uint64_t> seen_;
    finding worst_;
};

// The value that the caller has got for the key at this place among those of the read.
std::string_view value_told(const record& r, std::size_t place) {
    std::string_view rest = r.reply;
    if (r.what == operation::get) return rest.substr(rest.find('|') + 1);
    for (; place != 0; --place) rest.remove_prefix(rest.find(',') + 1);
    return rest.substr(0, rest.find(','));
}

struct key_journal {
    std::vector<std::uint64_t> writes;
    std::vector<const freshness::sight*> sights;
};

void count_promised(read_counts& counts, miss kind, bool by_replica) {
    ++counts.promised;
    if (!by_replica) return;
    ++counts.promised_by_replicas;
    counts.lost += kind == miss::lost;
    counts.deposed += kind == miss::deposed;
    counts.returned += kind == miss::returned;
}

// A read may have run several times. Of the runs that can have given its reply, the best one counts.
void judge_key(world& w, command_number n, std::string_view told, const key_journal& of, read_counts& counts) {
    const record& r = w.commands.of(n);
    const freshness::sight* best = nullptr;
    finding found;
    for (const freshness::sight* s : of.sights) {
        const bool its_own = s->by == n || (s->by == 0 && r.several_slots);
        if (!its_own || s->when < r.submitted || s->when > r.done || s->value != told) continue;
        finding each = r.promised() ? read_judge{w, n, *s, of.writes}.judge() : finding{};
        if (best != nullptr && each.kind > found.kind) continue;
        best = s;
        found = std::move(each);
    }
    if (best == nullptr) {
        w.judgement.fail("no run of a read has had the value of its reply: " + w.commands.describe(n));
    } else if (found.kind == miss::broken) {
        w.judgement.fail(std::move(found.what));
    } else if (r.promised()) {
        count_promised(counts, found.kind, best->by_replica);
    } else if (best->by_replica) {
        ++counts.plain_by_replicas;
        counts.plain_stale += read_judge{w, n, *best, of.writes}.is_stale();
    }
}

}  // namespace

read_counts check_freshness(world& w) {
    read_counts counts;
    if (!w.settings.replica_reads) return counts;
    std::vector<key_journal> by_key(w.keys.keys().size());
    for (std::size_t i = 0; i < w.reads.writes().size(); ++i) by_key[w.reads.writes()[i].key].writes.push_back(i + 1);
    for (const freshness::sight& s : w.reads.sights()) by_key[s.key].sights.push_back(&s);
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        if ((r.what != operation::get && r.what != operation::mget) || r.failure) continue;
        for (std::size_t place = 0; place <= r.more_keys.size(); ++place) {
            judge_key(w, n, value_told(r, place), by_key[place == 0 ? r.key : r.more_keys[place - 1]], counts);
        }
    }
    return counts;
}

}  // namespace valkeyxx::simulation
