// The load during a rolling restart: two writers, readers that compare the shape of a reply, and a subscriber.
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <iostream>
#include <list>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

#include "modes.hpp"
#include "report.hpp"
#include "worker.hpp"

namespace networks {
namespace {

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

/// Counters on the servers, and what they must be according to the results of their increments.
class counters {
  public:
    static constexpr std::size_t size = 12;

    counters(std::string prefix, tally& calls) : prefix_{std::move(prefix)}, calls_{calls} {}

    [[nodiscard]] vk::command<std::int64_t> increment(std::size_t i) const { return cmd::incr(key(i)).exactly_once(); }

    /// Each counter has one increment in progress at a time.
    void note(std::size_t i, const vk::result<std::int64_t>& reply) {
        if (reply) {
            ++acknowledged_[i];
            calls_.succeeded();
            require_possible(i, *reply);
        } else {
            if (reply.error().may_have_run()) ++uncertain_[i];
            calls_.failed(reply.error());
        }
    }

    void compare_with_stored(vk::client& client) {
        for (std::size_t i = 0; i < size; ++i) {
            require_possible(i, std::stoll(client.execute(cmd::get(key(i))).value_or("0")));
        }
    }

  private:
    [[nodiscard]] std::string key(std::size_t i) const { return prefix_ + std::to_string(i); }

    void require_possible(std::size_t i, std::int64_t count) {
        if (count >= acknowledged_[i] && count <= acknowledged_[i] + uncertain_[i]) return;
        calls_.wrong(key(i) + " is " + std::to_string(count) + " after " + std::to_string(acknowledged_[i]) +
                     " increments that succeeded and " + std::to_string(uncertain_[i]) + " that may have run");
    }

    std::string prefix_;
    tally& calls_;
    std::array<std::int64_t, size> acknowledged_{};
    std::array<std::int64_t, size> uncertain_{};
};

void write_one_by_one(vk::client& client, counters& all) {
    for (std::size_t i = 0; i < counters::size; ++i) all.note(i, client.try_execute(all.increment(i)));
}

void write_all_at_once(vk::async_client& client, counters& all) {
    using reply = vk::result<std::int64_t>;
    std::vector<std::future<reply>> replies;
    for (std::size_t i = 0; i < counters::size; ++i) {
        const auto promise = std::make_shared<std::promise<reply>>();
        replies.push_back(promise->get_future());
        client.execute(all.increment(i), [promise](const reply& result) { promise->set_value(result); });
    }
    for (std::size_t i = 0; i < counters::size; ++i) all.note(i, replies[i].get());
}

/// Two in RESP3, where each member forms a pair with its score; four in RESP2.
std::size_t elements_of_ranking(vk::client& client) {
    return client.execute(vk::raw("ZRANGE", "load:ranking", "0", "-1", "WITHSCORES")).size();
}

/// Publishes rising numbers and receives them. Messages may be lost in an outage, but no node repeats one.
class news {
  public:
    news(const std::string& url, tally& received) : client_{url}, feed_{client_.subscriber()}, received_{received} {
        feed_.subscribe("load:news");
        feed_.ready(20s).value();
    }

    void exchange() {
        // PUBLISH cannot be repeated, so it fails if its connection breaks.
        static_cast<void>(client_.try_execute(cmd::publish("load:news", std::to_string(++sent_))));
        while (const auto message = feed_.next_message(200ms)) {
            const std::int64_t number = std::stoll(message->payload);
            require(numbers_.emplace(number, message->node).second, "message " + message->payload + " came twice");
            received_.succeeded();
            if (number == sent_) break;
        }
    }

  private:
    vk::client client_;
    vk::subscriber feed_;
    tally& received_;
    std::int64_t sent_ = 0;
    std::set<std::pair<std::int64_t, vk::endpoint>> numbers_;
};

struct part {
    explicit part(std::string called) : name{std::move(called)} {}

    std::string name;
    tally calls;
};

/// Waits until each part has had more successes than one round brings, so that it has reached all servers again.
void await_progress(const std::list<part>& parts) {
    std::vector<std::pair<const part*, std::int64_t>> goals;
    for (const part& one : parts) goals.emplace_back(&one, one.calls.successes() + 3 * std::int64_t{counters::size});
    const auto deadline = tally::clock::now() + 30s;
    for (const auto& [one, goal] : goals) {
        while (one->calls.successes() < goal) {
            if (tally::clock::now() > deadline) {
                require(false, one->name + " makes no progress: " + one->calls.summary(true));
            }
            std::this_thread::sleep_for(10ms);
        }
    }
}

}  // namespace

void load(const std::string& url, const load_options& options) {
    std::list<part> parts;
    const auto add_part = [&](std::string name) -> tally& { return parts.emplace_back(std::move(name)).calls; };

    vk::client sync_client{url};
    vk::async_client async_client{url};
    tally& sync_calls = add_part("sync-writer");
    tally& async_calls = add_part("async-writer");
    counters sync_counters{"load:sync:", sync_calls};
    counters async_counters{"load:async:", async_calls};

    sync_client.execute(vk::raw("ZADD", "load:ranking", "1", "a", "2", "b"));
    const std::size_t elements = elements_of_ranking(sync_client);
    {
        std::list<worker> workers;
        workers.emplace_back(sync_calls, [&] { write_one_by_one(sync_client, sync_counters); });
        workers.emplace_back(async_calls, [&] { write_all_at_once(async_client, async_counters); });
        // Several, since what a client concludes from an outage can depend on the moment of its attempts.
        for (int i = 1; i <= 4; ++i) {
            tally& reads = add_part("reader-" + std::to_string(i));
            workers.emplace_back(reads, [&reads, elements, client = std::make_shared<vk::client>(url)] {
                const std::size_t now = elements_of_ranking(*client);
                reads.succeeded();
                require(now == elements, "a reply had " + std::to_string(elements) + " elements at first, and then " +
                                             std::to_string(now));
            });
        }
        if (options.subscriber) {
            tally& received = add_part("subscriber");
            workers.emplace_back(received, [both = std::make_shared<news>(url, received)] { both->exchange(); });
        }
        for (std::string line; std::getline(std::cin, line);) {
            report("progress", [&] {
                await_progress(parts);
                return std::string{};
            });
        }
    }

    vk::client fresh{url};
    sync_counters.compare_with_stored(fresh);
    async_counters.compare_with_stored(fresh);
    for (const part& one : parts) report(one.name, [&] { return one.calls.summary(options.failures_allowed); });
}

}  // namespace networks
