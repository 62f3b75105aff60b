#include "backlog/backlog_plan.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "dice.hpp"
#include "servers/sentinel.hpp"
#include "servers/sentinel_group.hpp"

namespace valkeyxx::simulation::backlog {
namespace {

using namespace std::chrono_literals;

constexpr auto names_of_troubles =
    std::to_array<std::string_view>({"reset", "silence", "restart", "loading", "few_replicas", "read_only",
                                     "lost_scripts", "no_records", "failover", "migration", "slow_migration"});
constexpr std::size_t fewest_calls = 200;
constexpr std::size_t most_calls = 5000;
constexpr std::size_t most_commands = 12'000;

template <class Enumeration, std::size_t Size>
std::string name_in(const std::array<std::string_view, Size>& names, Enumeration e) {
    return std::string{names.at(static_cast<std::size_t>(e))};
}

std::string names_of(std::vector<kind> kinds) {
    std::ranges::sort(kinds);
    kinds.erase(std::unique(kinds.begin(), kinds.end()), kinds.end());
    std::string text;
    for (const kind k : kinds) text += (text.empty() ? "" : " ") + name_of(k);
    return text;
}

void draw_trouble(backlog_plan& b, dice& random, std::string_view profile) {
    using enum trouble;
    static constexpr std::array choice{reset,    reset,        reset,     silence,      restart,
                                       loading,  few_replicas, read_only, lost_scripts, no_records,
                                       failover, failover,     failover,  migration,    slow_migration};
    b.fault = random.one_of(choice);
    if (!profile.empty())
        b.fault = static_cast<trouble>(std::ranges::find(names_of_troubles, profile) - names_of_troubles.begin());
    b.rounds = random.between<std::size_t>(1, 5);
    b.gap = random.between(duration{10ms}, duration{300ms});
    b.end = random.percent(70) ? ending::release : random.percent(50) ? ending::deadline : ending::close;
}

enum class layout : std::uint8_t { single, sentinel, cluster };

layout draw_layout(trouble fault, dice& random) {
    const auto lot = random.below(10);
    if (lot >= 6 || fault >= trouble::migration) return layout::cluster;
    return lot < 2 ? layout::sentinel : layout::single;
}

// A call may cost a round trip of its own, so round trips are short.
void draw_backlog_servers(backlog_plan& b, dice& random, layout servers) {
    plan& p = b.servers;
    p.single = servers != layout::cluster;
    p.sentinels = servers == layout::sentinel ? 3 : 0;
    p.shards = p.single ? 1 : 3;
    p.chunks = 2 * p.shards;
    p.node_timeout = 15s;
    p.gossip = 100ms;
    p.gossip_percent = 100;
    p.near = p.far = random.between(duration{20us}, duration{200us});
    p.replication_lag = random.between(duration{}, duration{500us});
    p.replica_reads.emplace();  // for replicas that synchronize
    p.wire.window = random.percent(70) ? std::size_t{1} << 24U : p.wire.window;
    p.wire.kernel_timeouts = true;
}

writes_are draw_writes(trouble fault, dice& random) {
    const bool is_about_scripts = fault == trouble::lost_scripts || fault == trouble::no_records;
    return static_cast<writes_are>(random.between(is_about_scripts ? 1 : 0, 2));
}

void configure_client(backlog_plan& b) {
    config& c = b.servers.client;
    c.seeds = {{.host = "seed.sim", .port = b.servers.sentinels != 0 ? sentinel_port : std::uint16_t{6379}}};
    if (b.servers.sentinels != 0) c.service = service_name;
    c.cluster = !b.servers.single;
    if (b.end != ending::deadline) c.command_timeout = 60s;
    if (b.writes != writes_are::plain) c.repeat = repeat_policy::exactly_once;
    if (b.writes == writes_are::stored) c.confirmed_by = 1;
}

// A short pattern gives both sizes of the run the same mixture.
void draw_pattern(backlog_plan& b, dice& random) {
    using enum kind;
    static constexpr std::array first{set, set, set, incr, incr, script, pipeline, pipeline, transaction};
    static constexpr std::array inside{set, set, incr, get};
    std::vector<kind> kinds{random.one_of(first)};
    const int share = random.between(0, 60);
    for (const kind k : {set, incr, script, pipeline, transaction, get, mget}) {
        if (random.percent(share)) kinds.push_back(k);
    }
    b.pattern = kinds;
    while (b.pattern.size() < 10) b.pattern.push_back(random.one_of(kinds));
    b.batch.assign(random.percent(70) ? random.between<std::size_t>(2, 4) : 16, set);
    if (random.percent(50)) std::generate(b.batch.begin() + 1, b.batch.end(), [&] { return random.one_of(inside); });
}

void draw_load(backlog_plan& b, dice& random) {
    draw_pattern(b, random);
    const std::size_t least = fewest_calls << random.below(5);
    b.calls = std::min(random.between(least, 2 * least), most_calls);
    while (b.commands_in(b.calls) > most_commands) b.calls /= 2;
    b.calls -= b.calls % (4 * b.pattern.size());
    static constexpr std::array<std::size_t, 8> numbers_of_keys{1, 1, 2, 3, 7, 60, 0, 0};
    b.keys = random.one_of(numbers_of_keys);
    b.hash_tags = random.percent(60) ? 0 : random.between<std::size_t>(1, 3);
    b.warms_up = random.percent(70);
}

// Chance would rarely choose these.
struct hard_case {
    trouble fault;
    std::size_t rounds;
    writes_are writes;
    std::vector<kind> pattern;
    std::size_t pipeline_size;
    std::size_t keys;
    std::size_t calls;
};

std::vector<hard_case> hard_cases() {
    using enum kind;
    using enum trouble;
    using enum writes_are;
    return {{reset, 2, plain, {set, set, set, set, set, set, set, set, set, mget}, 2, 60, 400},
            {reset, 3, plain, {pipeline}, 2, 2, 5000},
            {no_records, 1, stored, {set}, 2, 0, 3000},
            {failover, 1, exactly_once, {set, incr, get}, 2, 1, 30'000},
            {few_replicas, 1, stored, {pipeline}, 16, 0, 200},
            {slow_migration, 1, exactly_once, {pipeline}, 2, 1, 200}};
}

void state_hard_case(backlog_plan& b, const hard_case& c, dice& random) {
    b.fault = c.fault;
    b.rounds = c.rounds;
    b.gap = 100ms;
    draw_backlog_servers(b, random, c.fault < trouble::migration ? layout::single : layout::cluster);
    b.writes = c.writes;
    b.pattern = c.pattern;
    b.batch.assign(c.pipeline_size, c.writes == writes_are::exactly_once ? kind::incr : kind::set);
    b.keys = c.keys;
    b.calls = c.calls;
}

}  // namespace

bool backlog_plan::has(kind k) const {
    return std::ranges::count(pattern, k) != 0;
}

std::size_t backlog_plan::commands_of(kind k) const {
    if (k == kind::pipeline) return batch.size();
    return k == kind::transaction || k == kind::mget ? 2 : 1;
}

std::size_t backlog_plan::commands_in(std::size_t first_calls) const {
    std::size_t count = 0;
    for (std::size_t i = 0; i < first_calls; ++i) count += commands_of(pattern[i % pattern.size()]);
    return count;
}

std::string backlog_plan::text() const {
    static constexpr auto options = std::to_array<std::string_view>({"default options", "exactly_once", "store"});
    static constexpr auto endings = std::to_array<std::string_view>({"release", "deadline", "close"});
    std::string all = servers.sentinels != 0 ? "Sentinel" : servers.single ? "single server" : "cluster";
    all += ", " + name_in(options, writes) + "; " + names_of(pattern);
    if (has(kind::pipeline)) all += " (" + std::to_string(batch.size()) + " of " + names_of(batch) + ")";
    all += " on " + (keys == 0 ? "separate" : std::to_string(keys)) + " keys with " + std::to_string(hash_tags);
    all += " hash tags; " + std::to_string(rounds) + " times " + name_in(names_of_troubles, fault);
    return all + ", then " + name_in(endings, end);
}

std::string name_of(kind k) {
    static constexpr auto names =
        std::to_array<std::string_view>({"SET", "INCR", "script", "pipeline", "transaction", "GET", "MGET"});
    return name_in(names, k);
}

std::string trouble_names() {
    std::string all;
    for (const std::string_view name : names_of_troubles) all.append(" ").append(name);
    return all;
}

bool is_trouble(std::string_view name) {
    return std::ranges::count(names_of_troubles, name) != 0;
}

backlog_plan make_backlog_plan(std::uint64_t seed, std::string_view profile) {
    dice random{seed ^ 0xBAC'C106ULL};
    backlog_plan b;
    b.servers.seed = seed;
    if (const auto stated = hard_cases(); profile.empty() && seed - 1 < stated.size()) {
        state_hard_case(b, stated[seed - 1], random);
    } else {
        draw_trouble(b, random, profile);
        draw_backlog_servers(b, random, draw_layout(b.fault, random));
        b.writes = draw_writes(b.fault, random);
        draw_load(b, random);
    }
    configure_client(b);
    return b;
}

}  // namespace valkeyxx::simulation::backlog
