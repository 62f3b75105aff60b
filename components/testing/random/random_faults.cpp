// A run under random faults, built on the public interface of `deployment`.
#include <valkeyxx/testing/random_faults.hpp>

#include <algorithm>
#include <cstdlib>
#include <iomanip>
#include <iostream>
#include <random>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "testing/protocol/words.hpp"
#include "testing/random/fault_schedule.hpp"
#include "testing/random/work_threads.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

std::uint64_t seed_for(const random_fault_options& options) {
    const char* const given =
        std::getenv("VALKEYXX_TEST_SEED");  // NOLINT(concurrency-mt-unsafe): there is no other way
    if (given == nullptr || *given == '\0') return options.seed ? *options.seed : std::random_device{}();
    const auto seed = whole_number<std::uint64_t>(given);
    if (!seed)
        throw std::invalid_argument{"VALKEYXX_TEST_SEED must be a whole number from 0, but is " + to_line(given)};
    return *seed;
}

class fault_run {
  public:
    fault_run(deployment& servers, const random_fault_options& options)
        : servers_{servers},
          options_{options},
          kinds_{usable_faults(options.faults, !servers.replicas_of("").empty(), servers.shards())} {
        report_.seed = seed_for(options);
    }

    fault_report run(const std::function<void(int)>& work, const std::function<bool()>& check) {
        // Now, since the code under test may crash.
        std::cerr << "random faults with VALKEYXX_TEST_SEED=" + std::to_string(report_.seed) + '\n';
        const std::uint64_t executed = servers_.executed_commands();
        servers_.take_used_keys();  // those before the run do not count
        threads_.start(options_.threads, work);
        const auto of_servers = message_thrown_by([this] { inject_all(); });
        if (of_servers)
            note("a fault failed; healing: " + message_thrown_by([this] { servers_.heal(); }).value_or("done"));
        while (!threads_.stop(stretched(std::chrono::seconds{60}))) {
            report_.calls = threads_.calls();
            std::cerr << "the faults have ended, but a call of the function does not return\n" + report_.text();
        }
        report_.calls = threads_.calls();
        const auto of_work = threads_.failed();
        if (of_work) note(of_work->text, of_work->time);
        if (of_servers) fail("a fault could not be injected or healed: " + *of_servers);
        if (of_work) fail(of_work->text);
        if (servers_.executed_commands() == executed)
            fail("these servers have run no command. Does the code use their URL?");
        bool holds = false;
        if (const auto thrown = message_thrown_by([&] { holds = check(); })) fail("the check threw: " + *thrown);
        if (!holds) fail("the check returned false");
        return report_;
    }

  private:
    using steady = std::chrono::steady_clock;

    void inject_all() {
        fault_schedule schedule{kinds_, report_.seed};
        for (std::size_t count = 0; count < kinds_.size() || since_start(steady::now()) < options_.duration; ++count) {
            const planned_fault next = schedule.next();
            threads_.await_a_call(stretched(std::chrono::seconds{5}));  // so that no call has to outlast several faults
            threads_.let_run(next.before);
            if (threads_.failed()) return;
            const int lost_before = servers_.lost_replies();
            inject(next, key_for(next.choice));
            if (next.kind == fault_kind::lose_next_reply) end_losses(lost_before);
            servers_.heal();
            const std::string lost = std::to_string(servers_.lost_replies() - lost_before);
            note(next.kind == fault_kind::lose_next_reply ? "healed; lost replies: " + lost : "healed");
        }
    }

    void end_losses(int lost_before) {
        // The code may send less often than the fault lasts. The call in progress may have sent before it.
        for (int i = 0; i < 2 && servers_.lost_replies() == lost_before; ++i)
            threads_.await_a_call(stretched(std::chrono::seconds{5}));
        servers_.take_missed_faults();  // one of the three is enough
        if (servers_.lost_replies() != lost_before) return;
        const std::string missed = "the fault lose_next_reply has never happened: no command has come";
        note(missed);
        std::cerr << missed + '\n';
    }

    std::string key_for(std::uint64_t choice) {
        if (auto used = servers_.take_used_keys(); !used.empty()) used_keys_ = std::move(used);
        std::vector<std::string> keys = options_.keys.empty() ? used_keys_ : options_.keys;
        if (keys.empty()) {
            keys = servers_.keys();
            // The records of exactly-once writes have other names in each run.
            std::erase_if(keys, [prefix = config{}.once_prefix](const auto& key) { return key.starts_with(prefix); });
        }
        return keys.empty() ? std::to_string(choice % 1000) : keys[choice % keys.size()];
    }

    void inject(const planned_fault& fault, const std::string& key) {
        const endpoint primary = servers_.primary_of(key);
        const std::string place = " for the key " + command_text({key}) + " at " + primary.text();
        switch (fault.kind) {
            case fault_kind::lose_next_reply:
                note("lose_next_reply, up to three times");
                for (int i = 0; i < 3; ++i) servers_.lose_next_reply("*");
                break;
            case fault_kind::cut_connections:
                note("cut_connections");
                servers_.cut_connections();
                return;
            case fault_kind::delay:
                note("delay of " + std::to_string(fault.length.count() / 5) + " ms" + place);
                servers_.delay(primary, fault.length / 5);
                break;
            case fault_kind::hang_primary:
                note("hang_primary" + place);
                servers_.hang(primary);
                break;
            case fault_kind::kill_primary:
                note("kill_primary" + place);
                servers_.kill(primary);
                break;
            case fault_kind::fail_over:
                note("fail_over" + place);
                servers_.fail_over(key);
                return;
            case fault_kind::move_slot:
                note("move_slot" + place);
                servers_.half_move_slot(key);
                break;
            case fault_kind::stall_replication:
            case fault_kind::lose_writes:
                note("stall_replication" + place);
                servers_.stall_replication(key);
                break;
            case fault_kind::fill_memory:
                note("fill_memory" + place);
                servers_.fill_memory(key);
                break;
        }
        threads_.let_run(fault.length);
        if (fault.kind != fault_kind::lose_writes) return;
        note("lose_writes: kill_primary" + place);
        servers_.kill(primary);
    }

    [[nodiscard]] std::chrono::milliseconds since_start(steady::time_point time) const {
        return std::chrono::duration_cast<std::chrono::milliseconds>(time - start_);
    }

    void note(std::string text, steady::time_point when = steady::now()) {
        const auto time = since_start(when);
        auto& events = report_.events;
        const auto later =
            std::find_if(events.begin(), events.end(), [time](const auto& one) { return one.time > time; });
        events.insert(later, {time, std::move(text)});
    }

    [[noreturn]] void fail(const std::string& reason) const {
        throw std::runtime_error{"under random faults, " + reason + '\n' + report_.text()};
    }

    deployment& servers_;
    const random_fault_options& options_;
    std::vector<fault_kind> kinds_;
    std::vector<std::string> used_keys_;  // the latest ones
    steady::time_point start_ = steady::now();
    fault_report report_;
    work_threads threads_;
};

}  // namespace

std::string fault_report::text() const {
    std::ostringstream out;
    out.imbue(std::locale::classic());
    out << calls << " calls; VALKEYXX_TEST_SEED=" << seed << " repeats these faults:\n"
        << std::fixed << std::setprecision(3);
    for (const event& one : events) {
        out << std::setw(9) << std::chrono::duration<double>{one.time}.count() << " s  " << one.text << '\n';
    }
    return out.str();
}

fault_report run_under_faults(deployment& servers, const std::function<void(int)>& work,
                              const std::function<bool()>& check, const random_fault_options& options) {
    if (!work || !check) throw std::invalid_argument{"run_under_faults() needs both functions, `work` and `check`"};
    if (options.threads < 1 || options.threads > 1000) {
        throw std::invalid_argument{"random_fault_options::threads is " + std::to_string(options.threads) +
                                    ", but must be from 1 to 1000"};
    }
    servers.heal();
    return fault_run{servers, options}.run(work, check);
}

}  // namespace valkeyxx::testing
