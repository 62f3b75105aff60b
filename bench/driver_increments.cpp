// Our clients in the scenarios incr*: writes that a replica confirms, that take effect exactly once, or both.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/strings.hpp>

#include "async_load.hpp"
#include "increments.hpp"
#include "own_client.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

// Run before the measurement, they open the connections for writes, and let the replicas catch up.
pipeline first_increments(const increments& load) {
    pipeline writes;
    for (std::uint32_t key = 0; key < 32; ++key) {
        if (!load.is_read(key)) writes.add(commands::incr(load.key(key)));
    }
    return writes;
}

void check_count(const job& j, std::uint32_t key, const result<std::int64_t>& count) {
    if (!count) die_of(count.error());
    if (*count < 1) j.wrong_reply(key);
}

class async_increments {
  public:
    explicit async_increments(job& j) : job_{j}, commands_{j}, load_{j}, client_{loop_, settings(j)} {}

    void run() {
        bool is_warm = false;
        client_.execute(first_increments(commands_), [&is_warm](const pipeline_result& all) {
            if (!all.ok()) die("a write failed before the measurement");
            is_warm = true;
        });
        while (!is_warm) loop_.run_one();

        load_.start();
        while (load_.wants_more()) send();
        while (load_.in_flight() != 0) loop_.run_one();
        load_.stop();
    }

  private:
    void send() {
        const async_load::request r = load_.next();
        const std::string_view key = commands_.key(r.key);
        if (commands_.is_read(r.key)) {
            client_.execute(commands::get(key), [this, r](const result<std::optional<std::string>>& value) {
                if (!value) die_of(value.error());
                if (*value != job_.keys.value(r.key)) job_.wrong_reply(r.key);
                finished(r);
            });
        } else {
            client_.execute(commands::incr(key), [this, r](const result<std::int64_t>& count) {
                check_count(job_, r.key, count);
                finished(r);
            });
        }
    }

    void finished(const async_load::request& r) {
        load_.finished(r);
        if (load_.wants_more()) send();
    }

    job& job_;
    increments commands_;
    async_load load_;
    boost::asio::io_context loop_{1};
    async_cluster client_;
};

void increment_in_threads(job& j) {
    const increments load{j};
    cluster client{settings(j)};
    client.execute(first_increments(load)).throw_first_error();
    in_threads(j, [&](job& part) {
        part.clock.start();
        while (part.clock.running()) {
            const std::uint32_t key = part.pick();
            check_count(part, key, client.try_execute(commands::incr(load.key(key))));
            part.clock.completed(1);
        }
        part.clock.stop();
    });
}

void increment(job& j) {
    if (j.what.shape == shape::threads) {
        increment_in_threads(j);
    } else {
        async_increments{j}.run();
    }
}

// A client that ignored the option would only look fast.
void increment_confirmed(job& j) {
    auto primaries = connect_all(j.ports());
    for (raw_socket& primary : primaries) primary.ask("CONFIG RESETSTAT", "\r\n");
    increment(j);
    for (raw_socket& primary : primaries) {
        if (primary.ask("INFO commandstats", "\r\n\r\n").find("cmdstat_wait:") == std::string::npos) {
            die("a primary has got no WAIT");
        }
    }
}

constexpr std::string_view confirmed = "?confirmed_by=1";
constexpr std::string_view once_confirmed = "?repeat=exactly_once&confirmed_by=1";

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration by_replica{"valkeyxx+confirmed", increment_scenarios, with<confirmed, increment_confirmed>};
const registration only_once{"valkeyxx+once", increment_scenarios, with<writes_once, increment>};
const registration once_by_replica{"valkeyxx+once+confirmed", increment_scenarios,
                                   with<once_confirmed, increment_confirmed>};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
