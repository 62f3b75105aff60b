// Runs simulations: many seeds, or one of them with everything that happens in it.
#include <unistd.h>
#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backlog/backlog_run.hpp"
#include "cost.hpp"
#include "dialogue_run.hpp"
#include "fingerprint.hpp"
#include "fleet/fleet.hpp"
#include "laws/shares.hpp"
#include "laws/summary.hpp"
#include "run.hpp"
#include "store/store_run.hpp"

namespace {

using namespace valkeyxx::simulation;

struct options {
    std::uint64_t runs = 1;
    std::uint64_t first_seed = 1;
    bool verbose = false;
    bool keep_going = false;
    bool fingerprints = false;
    bool cost = false;
    bool dialogues = false;
    bool failovers = false;
    bool replicas = false;
    bool only_engine = false;
    bool only_laws = false;
    bool store = false;
    bool backlog = false;
    std::string shares;  // the file
    bool records_shares = false;
    store::left_out without = store::left_out::nothing;
    wishes wanted;
    fleet::options many;

    [[nodiscard]] bool runs_laws() const { return !only_engine && !failovers && !replicas && wanted.nodes == 0; }
    [[nodiscard]] plan of(std::uint64_t seed) const {
        if (replicas) return make_replica_plan(seed, wanted);
        return failovers ? make_failover_plan(seed) : make_plan(seed, wanted);
    }
};

constexpr const char* usage =
    "usage: valkeyxx_simulation [--runs N] [--first-seed S] [--seed X [--verbose]] [--nodes N] [--profile FAULT]\n"
    "                           [--single] [--failovers] [--keep-going] [--fingerprints] [--cost]\n"
    "                           [--replicas [--withhold-promises]]\n"
    "                           [--engine | --laws]\n"
    "       valkeyxx_simulation --store [--runs N] [--first-seed S] [--seed X [--verbose]] [--profile FAULT]\n"
    "                           [--keep-going] [--without confirmed_by | --without exactly_once]\n"
    "       valkeyxx_simulation --backlog [--runs N] [--first-seed S] [--seed X [--verbose]] [--profile FAULT]\n"
    "                           [--keep-going]\n"
    "       valkeyxx_simulation (--shares FILE | --record-shares FILE) --runs N\n"
    "       valkeyxx_simulation --fleet SIZE [--scenario NAME] [--clients N] [--seed X] [--csv FILE] [--jobs N]\n"
    "       valkeyxx_simulation --dialogues\n";

[[noreturn]] void refuse(const std::string& what) {
    std::fprintf(stderr, "%s\n%s", what.c_str(), usage);
    std::exit(2);
}

store::left_out setting_named(std::string_view name) {
    if (name != "confirmed_by" && name != "exactly_once") refuse("--without takes confirmed_by or exactly_once");
    return name == "confirmed_by" ? store::left_out::confirmed_by : store::left_out::exactly_once;
}

options parse(int argc, char** argv) {
    options o;
    for (int i = 1; i < argc; ++i) {
        const std::string_view name = argv[i];
        const auto text = [&]() -> std::string_view {
            if (i + 1 == argc) refuse(std::string{name} + " needs a value");
            return argv[++i];
        };
        const auto number = [&] {
            const std::string_view t = text();
            std::uint64_t n = 0;
            const auto [end, failure] = std::from_chars(t.data(), t.data() + t.size(), n);
            if (failure != std::errc{} || end != t.data() + t.size()) refuse(std::string{t} + " is no number");
            return n;
        };
        if (name == "--runs") {
            o.runs = number();
        } else if (name == "--first-seed" || name == "--seed") {
            o.first_seed = number();
        } else if (name == "--nodes") {
            o.wanted.nodes = number();
        } else if (name == "--profile") {
            o.wanted.profile = text();
        } else if (name == "--single") {
            o.wanted.single = true;
        } else if (name == "--verbose") {
            o.verbose = true;
        } else if (name == "--keep-going") {
            o.keep_going = true;
        } else if (name == "--fingerprints") {
            o.fingerprints = true;
        } else if (name == "--failovers") {
            o.failovers = true;
        } else if (name == "--replicas") {
            o.replicas = true;
        } else if (name == "--withhold-promises") {
            o.wanted.withhold_promises = true;
        } else if (name == "--engine") {
            o.only_engine = true;
        } else if (name == "--laws") {
            o.only_laws = true;
        } else if (name == "--store") {
            o.store = true;
        } else if (name == "--backlog") {
            o.backlog = true;
        } else if (name == "--shares" || name == "--record-shares") {
            o.shares = text();
            o.records_shares = name == "--record-shares";
        } else if (name == "--without") {
            o.without = setting_named(text());
        } else if (name == "--cost") {
            o.cost = true;
        } else if (name == "--dialogues") {
            o.dialogues = true;
        } else if (name == "--fleet") {
            o.many.size = text();
        } else if (name == "--scenario") {
            o.many.scenario = text();
        } else if (name == "--clients") {
            o.many.clients = number();
        } else if (name == "--csv") {
            o.many.csv = text();
        } else if (name == "--jobs") {
            o.many.jobs = number();
        } else {
            refuse("unknown option " + std::string{name});
        }
    }
    const bool for_fleet = !o.many.scenario.empty() || o.many.clients != 0 || !o.many.csv.empty() || o.many.jobs != 1;
    if (for_fleet && o.many.size.empty()) refuse("--scenario, --clients, --csv and --jobs need --fleet");
    if (o.wanted.withhold_promises && !o.replicas) refuse("--withhold-promises needs --replicas");
    if (o.without != store::left_out::nothing && !o.store) refuse("--without needs --store");
    if (o.backlog && !o.wanted.profile.empty() && !backlog::is_trouble(o.wanted.profile))
        refuse(o.wanted.profile + " is no fault of --backlog; there are" + backlog::trouble_names());
    if (o.only_laws && !o.runs_laws()) refuse("--laws excludes --engine, --failovers, --replicas and --nodes");
    return o;
}

// For a run that ends the program: which one it was.
char replay[256];
#ifdef __OPTIMIZE__
constexpr unsigned longest_run_seconds = 120;
#else
constexpr unsigned longest_run_seconds = 3600;  // with sanitizers, a large backlog takes many minutes
#endif

extern "C" void died(int signal) {
    const char* const what = signal == SIGALRM ? "\na run does not end; again with: " : "\ndied in: ";
    // Nothing can be done if stderr is gone.
    if (::write(2, what, std::strlen(what)) < 0 || ::write(2, replay, std::strlen(replay)) < 0) ::_exit(1);
    std::signal(signal, SIG_DFL);
    std::raise(signal == SIGALRM ? SIGABRT : signal);
}

void note_seed(const options& o, std::uint64_t seed, const char* part) {
    std::string line = "valkeyxx_simulation --seed " + std::to_string(seed) + part;
    if (o.wanted.nodes != 0) line += " --nodes " + std::to_string(o.wanted.nodes);
    if (!o.wanted.profile.empty()) line += " --profile " + o.wanted.profile;
    if (o.wanted.single) line += " --single";
    if (o.failovers) line += " --failovers";
    if (o.replicas) line += " --replicas";
    if (o.wanted.withhold_promises) line += " --withhold-promises";
    if (o.without == store::left_out::confirmed_by) line += " --without confirmed_by";
    if (o.without == store::left_out::exactly_once) line += " --without exactly_once";
    line += " --verbose\n";
    std::snprintf(replay, sizeof replay, "%s", line.c_str());
    ::alarm(longest_run_seconds);
}

struct totals {
    std::uint64_t runs = 0, violated = 0, commands = 0, failed = 0, events = 0;
    valkeyxx::stats client;
    read_counts reads;
    std::array<std::uint64_t, fault_kinds> faults{};
    duration virtual_time{};
    std::vector<double> recovery_ms;

    void add(const outcome& r) {
        ++runs;
        violated += r.violation.has_value();
        commands += r.commands;
        failed += r.failed;
        events += r.events;
        reads.add(r.reads);
        client.moved += r.client.moved;
        client.ask += r.client.ask;
        client.retries += r.client.retries;
        client.found_done += r.client.found_done;
        client.refreshes += r.client.refreshes;
        client.connects += r.client.connects;
        client.disconnects += r.client.disconnects;
        for (std::size_t i = 0; i < fault_kinds; ++i) faults[i] += r.faults[i];
        virtual_time += r.virtual_time;
        recovery_ms.push_back(std::chrono::duration<double, std::milli>(r.recovery).count());
    }
};

// False if the runs cannot have shown a broken promise. A few runs, as that of one seed, need not be able to.
bool print_reads(const totals& t) {
    const auto n = [](std::uint64_t v) { return static_cast<unsigned long long>(v); };
    const read_counts& r = t.reads;
    std::printf("%llu promised reads, %llu answered by replicas; %llu other reads of replicas, %llu stale\n",
                n(r.promised), n(r.promised_by_replicas), n(r.plain_by_replicas), n(r.plain_stale));
    std::printf("exempt reads of replicas: %llu writes lost, %llu replaced primaries, %llu slots that returned\n",
                n(r.lost), n(r.deposed), n(r.returned));
    constexpr std::uint64_t enough_runs = 50;
    if (t.runs < enough_runs || (r.promised_by_replicas != 0 && r.plain_stale != 0)) return true;
    std::puts("the runs prove nothing: replicas must answer promised reads, and some other reads must be stale");
    return false;
}

void print(totals& t) {
    const auto n = [](std::uint64_t v) { return static_cast<unsigned long long>(v); };
    std::printf("%llu runs of the engine (%llu violated): %.0f virtual hours, %llu events\n", n(t.runs), n(t.violated),
                std::chrono::duration<double, std::ratio<3600>>(t.virtual_time).count(), n(t.events));
    std::printf("%llu commands, %llu failed; %llu MOVED and %llu ASK followed, %llu retries, %llu found done\n",
                n(t.commands), n(t.failed), n(t.client.moved), n(t.client.ask), n(t.client.retries),
                n(t.client.found_done));
    std::printf("%llu refreshes, %llu connections made, %llu broken\nfaults:", n(t.client.refreshes),
                n(t.client.connects), n(t.client.disconnects));
    for (std::size_t i = 0; i < fault_kinds; ++i) {
        if (t.faults[i] != 0) {
            const auto name = to_string(static_cast<fault>(i));
            std::printf(" %.*s %llu", static_cast<int>(name.size()), name.data(), n(t.faults[i]));
        }
    }
    std::sort(t.recovery_ms.begin(), t.recovery_ms.end());
    const auto at = [&](double share) {
        return t.recovery_ms[static_cast<std::size_t>(share * static_cast<double>(t.recovery_ms.size() - 1))];
    };
    std::printf("\nthe client is well after the cluster is (ms): median %.0f, 90 %% %.0f, 99 %% %.0f, longest %.0f\n",
                at(0.5), at(0.9), at(0.99), at(1));
}

// Runs one part of a seed. False: it has broken a promise, and the program is to stop.
// @param run_with  takes the mode of the trace
template <class Run, class Count>
bool goes_on_after(const options& o, std::uint64_t seed, Run run_with, Count count) {
    const auto first = run_with(o.verbose ? trace::mode::all : trace::mode::off);
    count(first);
    const auto number = static_cast<unsigned long long>(seed);
    if (o.fingerprints)
        std::printf("seed %llu has %016llx\n", number, static_cast<unsigned long long>(first.fingerprint));
    if (!first.violation) return true;
    if (!o.keep_going && !o.verbose) {
        // Again, with the trace: only a violation costs the time to write it.
        const auto again = run_with(trace::mode::tail);
        for (const std::string& line : again.trace) std::printf("%s\n", line.c_str());
        if (again.fingerprint != first.fingerprint)
            std::printf("(the second run was another one: not deterministic)\n");
    }
    std::printf("seed %llu: %s\n", number, first.violation->c_str());
    if (!o.keep_going && !o.verbose) std::printf("again with: %s", replay);
    return o.keep_going;
}

// True: the checker has accepted all histories.
bool run_store(const options& o) {
    std::size_t runs = 0, rejected = 0, operations = 0, failed = 0;
    const auto count = [&](const store::outcome& r) {
        ++runs;
        rejected += r.violation ? 1 : 0;
        operations += r.operations;
        failed += r.failed;
    };
    for (std::uint64_t seed = o.first_seed; seed < o.first_seed + o.runs; ++seed) {
        note_seed(o, seed, " --store");
        const auto run_with = [&](trace::mode m) {
            return store::run(store::make_store_plan(seed, o.wanted.profile, o.without), m);
        };
        if (!goes_on_after(o, seed, run_with, count)) break;
    }
    std::printf("%zu runs of the store (%zu rejected): %zu operations, %zu failed\n", runs, rejected, operations,
                failed);
    return rejected == 0;
}

// True: all seeds have passed.
bool run_backlog(const options& o) {
    std::size_t runs = 0, violated = 0, compared = 0, commands = 0, failed = 0;
    double most_growth = 0;
    const auto count = [&](const backlog::outcome& r) {
        ++runs;
        violated += r.violation ? 1 : 0;
        compared += r.was_compared ? 1 : 0;
        commands += r.commands;
        failed += r.failed;
        most_growth = std::max(most_growth, r.growth);
    };
    for (std::uint64_t seed = o.first_seed; seed < o.first_seed + o.runs; ++seed) {
        note_seed(o, seed, " --backlog");
        const auto run_with = [&](trace::mode m) {
            return backlog::run(backlog::make_backlog_plan(seed, o.wanted.profile), m);
        };
        if (!goes_on_after(o, seed, run_with, count)) break;
    }
    std::printf("%zu runs with a backlog (%zu violated): %zu commands, %zu failed\n", runs, violated, commands, failed);
    std::printf("in %zu runs that were compared, four times the calls cost at most %.1f times the work\n", compared,
                most_growth);
    return violated == 0;
}

}  // namespace

int main(int argc, char** argv) {
    const options o = parse(argc, argv);
    if (o.cost) {
        measure_cost();
        return 0;
    }
    if (o.dialogues) return run_dialogues() ? 0 : 1;
    if (!o.shares.empty()) return laws::measure_shares(o.runs, o.shares, o.records_shares) ? 0 : 1;
    if (!o.many.size.empty()) return fleet::simulate(o.many, o.first_seed);
    for (const int s : {SIGABRT, SIGSEGV, SIGALRM, SIGFPE, SIGILL, SIGBUS}) std::signal(s, died);
    std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);  // a run that dies loses no line
    if (o.store) return run_store(o) ? 0 : 1;
    if (o.backlog) return run_backlog(o) ? 0 : 1;
    const auto begin = std::chrono::steady_clock::now();
    totals engine;
    laws::summary whole;
    fingerprint observed;
    bool violated = false;
    const auto note = [&](const auto& r) {
        observed.add(r.fingerprint);
        violated = violated || r.violation;
    };
    bool goes_on = true;
    for (std::uint64_t seed = o.first_seed; goes_on && seed < o.first_seed + o.runs; ++seed) {
        if (!o.only_laws) {
            note_seed(o, seed, o.runs_laws() ? " --engine" : "");
            goes_on = goes_on_after(
                o, seed, [&](trace::mode m) { return run(o.of(seed), m); },
                [&](const outcome& r) {
                    engine.add(r);
                    note(r);
                });
        }
        if (goes_on && o.runs_laws()) {
            note_seed(o, seed, " --laws");
            goes_on = goes_on_after(
                o, seed, [&](trace::mode m) { return laws::run(laws::make_scenario(seed, o.wanted), m); },
                [&](const laws::outcome& r) {
                    whole.add(r);
                    note(r);
                });
        }
    }
    const bool meaningful = !o.replicas || print_reads(engine);
    if (engine.runs != 0) print(engine);
    if (o.runs_laws()) whole.print();
    if (o.wanted.profile.empty() && !o.wanted.single && !whole.keeps_limits()) violated = true;
    std::printf("%.1f s\nfingerprint %016llx\n",
                std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count(),
                static_cast<unsigned long long>(observed.value()));
    return !violated && meaningful ? 0 : 1;
}
