// The rows for commands. The loops are templates of the result type only, which keeps the compile time low.
#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/lists.hpp>
#include <valkeyxx/commands/pubsub.hpp>
#include <valkeyxx/commands/scripting.hpp>
#include <valkeyxx/commands/sets.hpp>
#include <valkeyxx/commands/sorted_sets.hpp>
#include <valkeyxx/commands/streams.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/coroutine.hpp>
#include <valkeyxx/script.hpp>

#include "detached.hpp"
#include "wide/run.hpp"

namespace valkeyxx::bench::wide {
namespace {

using namespace std::chrono_literals;
using maybe_text = std::optional<std::string>;
using numbers = std::vector<std::int64_t>;

/// A call of valkeyxx: a command or a transaction.
template <class Call, class R>
struct own_calls {
    Call (*make)(const sample&);
    bool (*is_right)(const sample&, const R&);

    void single(run& r) const {
        client& db = r.clients.sync();
        r.one_by_one([&](const sample& s) { expect(is_right(s, db.execute(make(s)))); });
    }
    void pipelines(run& r) const {
        client& db = r.clients.sync();
        std::array<std::pair<pipeline::handle<R>, const sample*>, batch_size> added{};
        do {
            pipeline batch;
            for (auto& [handle, s] : added) {
                s = &r.data.next();
                handle = batch.add(make(*s));
            }
            const pipeline_result done = db.execute(batch);
            for (const auto& [handle, s] : added) {
                const result<R> got = done[handle];
                expect(is_right(*s, got.value()));
            }
        } while (r.time.step(batch_size));
    }
    void callback_chain(flight& f) const {
        const sample& s = f.next();
        f.client().execute(make(s), [this, &f, &s](const result<R>& got) {
            expect(is_right(s, got.value()));
            if (f.goes_on()) callback_chain(f);
        });
    }
    detached coroutine_chain(flight& f) const {
        do {
            const sample& s = f.next();
            const R got = co_await co_execute(f.client(), make(s));
            expect(is_right(s, got));
        } while (f.goes_on());
    }

    void add_to(row& to) const {
        to.single = [*this](run& r) { single(r); };
        if constexpr (!std::same_as<Call, transaction>) to.pipelines = [*this](run& r) { pipelines(r); };
        to.callbacks = [*this](run& r) {
            flight f{r};
            f.fly([&] { callback_chain(f); });
        };
        to.coroutines = [*this](run& r) {
            flight f{r};
            f.fly([&] { coroutine_chain(f); });
        };
    }
};

template <class R>
struct command_row {
    std::string_view name;
    bool has_sizes = true;
    bool reads = false;
    void (*fill)(pipeline&, const sample&) = nullptr;
    command<R> (*make)(const sample&) = nullptr;
    void (*send)(link&, const sample&) = nullptr;  ///< the same command for hiredis
    bool (*is_right)(const sample&, const R&) = nullptr;

    /// The same row for a command with options.
    [[nodiscard]] command_row with(std::string_view new_name, command<R> (*new_make)(const sample&)) const {
        command_row other = *this;
        other.name = new_name;
        other.make = new_make;
        return other;
    }
};

std::function<void(client&, const samples&)> for_each_key(void (*fill)(pipeline&, const sample&)) {
    if (fill == nullptr) return {};
    return [fill](client& db, const samples& data) {
        pipeline batch;
        for (const sample& s : data.all()) fill(batch, s);
        db.execute(batch).throw_first_error();
    };
}

template <class R>
void add(std::vector<row>& rows, const command_row<R>& c) {
    row& added = rows.emplace_back(
        row{.name = c.name, .has_sizes = c.has_sizes, .reads = c.reads, .fill = for_each_key(c.fill)});
    own_calls<command<R>, R>{c.make, c.is_right}.add_to(added);
    added.baseline = [c](run& r, std::size_t width) {
        run_batches(r, width, c.reads, c.send,
                    [&c](link& from, const sample& s) { expect(c.is_right(s, converted<R>(*from.next()))); });
    };
}

bool is_true(const sample& /*s*/, const bool& got) {
    return got;
}
bool is_zero(const sample& /*s*/, const std::int64_t& got) {
    return got == 0;
}
template <class List>
bool has_values(const sample& s, const List& got) {
    return std::ranges::equal(got, s.values, [](const auto& a, std::string_view b) { return a == b; });
}
/// The place of an element in a sample, by the digits at the end of its name. Beyond the end if it has no such element.
std::size_t place_of(const sample& s, std::string_view name) {
    const std::size_t place = samples::digits_of(name) - s.first;
    return place < s.names.size() && name == s.names[place] ? place : s.names.size();
}
double score_of(std::size_t number) {
    return static_cast<double>(number) + 0.5;
}

void add_strings(std::vector<row>& rows) {
    const command_row<maybe_text> get{
        .name = "get",
        .reads = true,
        .fill = [](pipeline& p, const sample& s) { p.add(commands::set(s.key, s.value)); },
        .make = [](const sample& s) { return commands::get(s.key); },
        .send =
            [](link& to, const sample& s) {
                to.append({"GET", s.key});
            },
        .is_right = [](const sample& s, const maybe_text& got) { return got == s.value; }};
    add(rows, get);
    add(rows, get.with("get_within", [](const sample& s) { return commands::get(s.key).within(50s); }));
    add(rows, get.with("get_retry", [](const sample& s) { return commands::get(s.key).retry(retry_on::everything); }));

    const command_row<bool> set{.name = "set",
                                .make = [](const sample& s) { return commands::set(s.key, s.value); },
                                .send =
                                    [](link& to, const sample& s) {
                                        to.append({"SET", s.key, s.value});
                                    },
                                .is_right = is_true};
    add(rows, set);
    add(rows, set.with("set_repeatable", [](const sample& s) { return commands::set(s.key, s.value).repeatable(); }));
    add<bool>(rows, {.name = "set_expiry",
                     .make = [](const sample& s) { return commands::set(s.key, s.value, 1h); },
                     .send =
                         [](link& to, const sample& s) {
                             to.append({"SET", s.key, s.value, "EX", "3600"});
                         },
                     .is_right = is_true});
    // A counter starts at a billion times the number of its key, and does not get to the next.
    add<std::int64_t>(
        rows,
        {.name = "incr",
         .has_sizes = false,
         .fill = [](pipeline& p, const sample& s) { p.add(commands::set(s.key, s.first * 1'000'000'000)); },
         .make = [](const sample& s) { return commands::incr(s.key); },
         .send =
             [](link& to, const sample& s) {
                 to.append({"INCR", s.key});
             },
         .is_right = [](const sample& s,
                        const std::int64_t& got) { return got > 0 && std::cmp_equal(got / 1'000'000'000, s.first); }});
    add<std::vector<maybe_text>>(rows,
                                 {.name = "mget",
                                  .reads = true,
                                  .fill = [](pipeline& p, const sample& s) { p.add(commands::mset(s.part_values)); },
                                  .make = [](const sample& s) { return commands::mget(s.parts); },
                                  .send = [](link& to, const sample& s) { to.append({"MGET"}, s.parts); },
                                  .is_right = has_values});
    add<bool>(rows, {.name = "mset",
                     .make = [](const sample& s) { return commands::mset(s.part_values); },
                     .send = [](link& to, const sample& s) { to.append({"MSET"}, s.part_values); },
                     .is_right = is_true});
}

void add_hashes(std::vector<row>& rows) {
    using map = std::unordered_map<std::string, std::string>;
    const auto fill = [](pipeline& p, const sample& s) { p.add(commands::hset(s.key, s.fields)); };
    add<std::int64_t>(rows, {.name = "hset",
                             .fill = fill,
                             .make = [](const sample& s) { return commands::hset(s.key, s.fields); },
                             .send =
                                 [](link& to, const sample& s) {
                                     to.append({"HSET", s.key}, s.fields);
                                 },
                             .is_right = is_zero});
    add<std::vector<maybe_text>>(rows, {.name = "hmget",
                                        .reads = true,
                                        .fill = fill,
                                        .make = [](const sample& s) { return commands::hmget(s.key, s.names); },
                                        .send =
                                            [](link& to, const sample& s) {
                                                to.append({"HMGET", s.key}, s.names);
                                            },
                                        .is_right = has_values});
    add<map>(rows, {.name = "hgetall",
                    .reads = true,
                    .fill = fill,
                    .make = [](const sample& s) { return commands::hgetall(s.key); },
                    .send =
                        [](link& to, const sample& s) {
                            to.append({"HGETALL", s.key});
                        },
                    .is_right =
                        [](const sample& s, const map& got) {
                            return got.size() == s.names.size() && std::ranges::all_of(got, [&s](const auto& field) {
                                       const std::size_t place = place_of(s, field.first);
                                       return place < s.values.size() && field.second == s.values[place];
                                   });
                        }});
}

void add_collections(std::vector<row>& rows) {
    using members = std::unordered_set<std::string>;
    add<std::vector<std::string>>(
        rows, {.name = "lrange",
               .reads = true,
               .fill = [](pipeline& p, const sample& s) { p.add(commands::rpush(s.key, s.values)); },
               .make = [](const sample& s) { return commands::lrange(s.key, 0, -1); },
               .send =
                   [](link& to, const sample& s) {
                       to.append({"LRANGE", s.key, "0", "-1"});
                   },
               .is_right = has_values});
    add<members>(rows, {.name = "smembers",
                        .reads = true,
                        .fill = [](pipeline& p, const sample& s) { p.add(commands::sadd(s.key, s.names)); },
                        .make = [](const sample& s) { return commands::smembers(s.key); },
                        .send =
                            [](link& to, const sample& s) {
                                to.append({"SMEMBERS", s.key});
                            },
                        .is_right =
                            [](const sample& s, const members& got) {
                                return got.size() == s.names.size() && std::ranges::all_of(got, [&s](const auto& name) {
                                           return place_of(s, name) < s.names.size();
                                       });
                            }});
    add<std::int64_t>(rows,
                      {.name = "zadd",
                       .fill = [](pipeline& p, const sample& s) { p.add(commands::zadd(s.key, 0.0, s.value)); },
                       .make = [](const sample& s) { return commands::zadd(s.key, score_of(s.first), s.value); },
                       .send =
                           [](link& to, const sample& s) {
                               std::array<char, 32> score{};
                               char* const end =
                                   std::to_chars(score.data(), score.data() + score.size(), score_of(s.first)).ptr;
                               to.append({"ZADD", s.key, {score.data(), end}, s.value});
                           },
                       .is_right = is_zero});
    add<commands::member_scores>(
        rows, {.name = "zrange_scores",
               .reads = true,
               .fill =
                   [](pipeline& p, const sample& s) {
                       commands::member_scores all;
                       for (const std::string_view name : s.names) all.emplace_back(name, score_of(all.size()));
                       p.add(commands::zadd(s.key, all));
                   },
               .make = [](const sample& s) { return commands::zrange_with_scores(s.key, 0, -1); },
               .send =
                   [](link& to, const sample& s) {
                       to.append({"ZRANGE", s.key, "0", "-1", "WITHSCORES"});
                   },
               .is_right =
                   [](const sample& s, const commands::member_scores& got) {
                       std::size_t place = 0;
                       return std::ranges::equal(got, s.names, [&place](const auto& member, std::string_view name) {
                           return member.first == name && member.second == score_of(place++);
                       });
                   }});
}

void add_streams(std::vector<row>& rows) {
    using entries = std::vector<commands::stream_entry>;
    add<std::string>(
        rows,
        {.name = "xadd",
         .make =
             [](const sample& s) {
                 return commands::xadd(s.key, {{"text", s.value}}, {.trim = {.max_length = 10, .approximately = true}});
             },
         .send =
             [](link& to, const sample& s) {
                 to.append({"XADD", s.key, "MAXLEN", "~", "10", "*", "text", s.value});
             },
         .is_right = [](const sample& /*s*/, const std::string& id) { return id.contains('-'); }});
    add<entries>(rows, {.name = "xrange",
                        .reads = true,
                        .fill =
                            [](pipeline& p, const sample& s) {
                                for (const auto& [name, text] : s.fields) p.add(commands::xadd(s.key, {{name, text}}));
                            },
                        .make = [](const sample& s) { return commands::xrange(s.key); },
                        .send =
                            [](link& to, const sample& s) {
                                to.append({"XRANGE", s.key, "-", "+"});
                            },
                        .is_right =
                            [](const sample& s, const entries& got) {
                                return std::ranges::equal(got, s.fields, [](const auto& entry, const text_pair& field) {
                                    return !entry.id.empty() && entry.fields.size() == 1 && entry.fields[0] == field;
                                });
                            }});
}

const script& measuring_script() {
    static const script text{"return {tonumber(string.sub(KEYS[1], -4)), #ARGV[1]}"};
    return text;
}

void add_scripts(std::vector<row>& rows) {
    const command_row<numbers> call{
        .name = "script",
        .fill =
            [](pipeline& p, const sample& s) {
                if (s.first == 0) p.add(commands::script_load(measuring_script().text()));
            },
        .make = [](const sample& s) { return measuring_script().call<numbers>({s.key}, s.value); },
        .send =
            [](link& to, const sample& s) {
                to.append({"EVALSHA", measuring_script().digest(), "1", s.key, s.value});
            },
        .is_right =
            [](const sample& s, const numbers& got) {
                return got.size() == 2 && std::cmp_equal(got[0], s.first) && std::cmp_equal(got[1], s.value.size());
            }};
    add(rows, call);
    add(rows, call.with("script_repeatable", [](const sample& s) {
        return measuring_script().call<numbers>({s.key}, s.value).repeatable();
    }));
}

/// A transaction has an INCR and an EXPIRE for each of these keys.
texts counters_of(const sample& s) {
    return texts{s.parts}.first((s.parts.size() + 9) / 10);
}

void add_transaction(std::vector<row>& rows) {
    row& added = rows.emplace_back(row{.name = "transaction"});
    own_calls<transaction, pipeline_result>{
        .make =
            [](const sample& s) {
                transaction t;
                for (const std::string_view key : counters_of(s)) {
                    t.add(commands::incr(key));
                    t.add(commands::expire(key, 1h));
                }
                return t;
            },
        .is_right =
            [](const sample& s, const pipeline_result& got) {
                for (std::size_t i = 0; i < 2 * counters_of(s).size(); i += 2) {
                    if (got.get<std::int64_t>(i).value() < 1 || !got.get<bool>(i + 1).value()) return false;
                }
                return true;
            }}
        .add_to(added);
    added.baseline = [](run& r, std::size_t width) {
        const auto send = [](link& to, const sample& s) {
            to.append({"MULTI"});
            for (const std::string_view key : counters_of(s)) {
                to.append({"INCR", key});
                to.append({"EXPIRE", key, "3600"});
            }
            to.append({"EXEC"});
        };
        run_batches(r, width, false, send, [](link& from, const sample& s) {
            const std::size_t count = 2 * counters_of(s).size();
            for (std::size_t i = 0; i <= count; ++i) from.next();
            const link::reply reply = from.next();
            const auto got = elements_of(*reply);
            expect(got.size() == count);
            for (std::size_t i = 0; i < count; i += 2)
                expect(converted<std::int64_t>(*got[i]) >= 1 && converted<bool>(*got[i + 1]));
        });
    };
}

}  // namespace

void add_commands(std::vector<row>& rows) {
    add_strings(rows);
    add_hashes(rows);
    add_collections(rows);
    add_streams(rows);
    add_scripts(rows);
    add_transaction(rows);
    add<std::int64_t>(rows, {.name = "publish",
                             .make = [](const sample& s) { return commands::publish(s.key, s.value); },
                             .send =
                                 [](link& to, const sample& s) {
                                     to.append({"PUBLISH", s.key, s.value});
                                 },
                             .is_right = is_zero});
}

}  // namespace valkeyxx::bench::wide
