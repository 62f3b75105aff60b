// Our clients in the scenarios of increments.hpp: writes that a replica confirms, that take effect exactly once, or
// both.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/strings.hpp>

#include "async_load.hpp"
#include "increments.hpp"
#include "own_client.hpp"
#include "threads.hpp"

namespace valkeyxx::bench {
namespace {

// Run before the measurement, they open the connections for writes, and let the replicas catch up.
pipeline first_increments(const job& j, const increments& load) {
    pipeline writes;
    for (std::uint32_t key = 0; key < 32; ++key) {
        if (j.what.write == small_write::hset) {
            writes.add(commands::hset(load.key(key), increments::field, j.keys.value(key)));
        } else if (j.what.write == small_write::set) {
            writes.add(commands::set(load.key(key), j.keys.value(key)));
        } else if (!load.is_read(key)) {
            writes.add(commands::incr(load.key(key)));
        }
    }
    return writes;
}

void check_count(const job& j, std::uint32_t key, const result<std::int64_t>& count) {
    if (!count) die_of(count.error());
    if (*count < 1) j.wrong_reply(key);
}

template <class Client>
class async_increments {
  public:
    explicit async_increments(job& j) : job_{j}, commands_{j}, load_{j}, client_{loop_, settings(j)} {}

    void run() {
        bool is_warm = false;
        client_.execute(first_increments(job_, commands_), [&is_warm](const pipeline_result& all) {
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
        } else if (job_.what.write == small_write::hset) {
            write(commands::hset(key, increments::field, job_.keys.value(r.key)), r);
        } else if (job_.what.write == small_write::set) {
            write(commands::set(key, job_.keys.value(r.key)), r);
        } else {
            client_.execute(commands::incr(key), [this, r](const result<std::int64_t>& count) {
                check_count(job_, r.key, count);
                finished(r);
            });
        }
    }

    template <class Reply>
    void write(command<Reply> what, const async_load::request& r) {
        client_.execute(std::move(what), [this, r](const result<Reply>& reply) {
            if (!reply) die_of(reply.error());
            finished(r);
        });
    }

    void finished(const async_load::request& r) {
        load_.finished(r);
        if (load_.wants_more()) send();
    }

    job& job_;
    increments commands_;
    async_load load_;
    boost::asio::io_context loop_{1};
    Client client_;
};

template <class Client>
void increment_in_threads(job& j) {
    const increments load{j};
    Client client{settings(j)};
    client.execute(first_increments(j, load)).throw_first_error();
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
        j.what.single ? increment_in_threads<client>(j) : increment_in_threads<cluster>(j);
    } else {
        j.what.single ? async_increments<async_client>{j}.run() : async_increments<async_cluster>{j}.run();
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
