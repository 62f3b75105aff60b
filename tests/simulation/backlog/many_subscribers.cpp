#include "backlog/many_subscribers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "dice.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_subscriber.hpp>

namespace valkeyxx::simulation::backlog {
namespace {

using namespace std::chrono_literals;

enum class leaving_order : std::uint8_t { oldest_first, newest_first, scattered };

struct subscriber_habits {
    channel_kind kind = channel_kind::channel;
    std::size_t names = 0;  // 0: each subscriber has its own
    subscriber_options options = {};
    bool slots_move = false;  // otherwise the servers close their connections
    bool unsubscribes = false;
    leaving_order order = leaving_order::oldest_first;

    [[nodiscard]] std::string text() const {
        static constexpr auto kinds = std::to_array<std::string_view>({"channels", "patterns", "shard channels"});
        static constexpr auto orders = std::to_array<std::string_view>({"oldest first", "newest first", "scattered"});
        std::string all = "subscribers of " + (names == 0 ? "separate" : std::to_string(names)) + " ";
        all += kinds.at(static_cast<std::size_t>(kind));
        if (options.when_full == overflow::wait) all += ", with their own connections";
        if (options.max_messages == 1) all += ", with queues for one message";
        all += slots_move ? "; slots move; they " : "; a reset; they ";
        all += unsubscribes ? "unsubscribe and close, " : "close, ";
        return all.append(orders.at(static_cast<std::size_t>(order)));
    }
};

// For a simulated thread.
class many_subscribers {
  public:
    many_subscribers(world& w, const subscriber_habits& habits, std::size_t size)
        : world_{w}, habits_{habits}, size_{size}, client_{w.settings.client} {}

    void go(step_log& log) {
        join();
        log.end("join");
        ping([](std::size_t i) { return i; });
        log.end("each pings");
        ping([](std::size_t /*i*/) { return std::size_t{0}; });
        log.end("one pings for all");
        publish();
        log.end("messages");
        habits_.slots_move ? move_slots() : reset();
        await_readiness();
        log.end("fault");
        publish();
        log.end("messages after the fault");
        visit();
        log.end("others come and go");
        leave();
        log.end("leave");
    }

  private:
    [[nodiscard]] std::string name_of(std::size_t subscriber) const {
        return "news:" + std::to_string(habits_.names == 0 ? subscriber : subscriber % habits_.names);
    }

    void let_time_pass(duration length) const { world_.computer.sleep_for(length); }  // in virtual time

    void await(std::size_t count, const std::string& what) {
        if (!arrived_.wait_until(scheduler::now() + 5s, [&] { return arrivals_ >= count; }) || arrivals_ != count)
            world_.judgement.fail(std::to_string(arrivals_) + " of " + std::to_string(count) + " " + what);
        arrivals_ = 0;
    }

    void arrive() {
        ++arrivals_;
        arrived_.notify();
    }

    template <class T>
    auto on_success() {
        return [this](result<T> outcome) { outcome ? arrive() : world_.judgement.fail(outcome.error().message()); };
    }

    void await_readiness() {
        for (auto& one : all_) one->ready(on_success<void>());
        await(size_, "subscribers are ready");
    }

    void join() {
        for (std::size_t i = 0; i < size_; ++i) {
            async_subscriber& one = *all_.emplace_back(client_.subscriber(habits_.options));
            if (habits_.kind == channel_kind::channel) one.subscribe(name_of(i));
            if (habits_.kind == channel_kind::pattern) one.psubscribe(name_of(i));
            if (habits_.kind == channel_kind::shard) one.ssubscribe(name_of(i));
            one.listen([this](const message& m) {
                if (m.is_message()) arrive();
            });
        }
        await_readiness();
    }

    // The servers answer more slowly than the PINGs arrive. So each answer comes alone, while many others are awaited.
    template <class Who>
    void ping(Who who) {
        for (int n = 0; n < static_cast<int>(world_.nodes.size()); ++n) world_.nodes.at(n).slowness = 20us;
        for (std::size_t i = 0; i < size_; ++i) {
            all_[who(i)]->ping(on_success<std::chrono::microseconds>());
            let_time_pass(1us);
        }
        await(size_, "PINGs have an answer");
        for (int n = 0; n < static_cast<int>(world_.nodes.size()); ++n) world_.nodes.at(n).end_slowness();
    }

    // Two messages for each subscriber of the first names.
    void publish() {
        constexpr std::size_t most_names = 8;
        const std::size_t names = habits_.names == 0 ? most_names : habits_.names;
        const std::string_view verb = habits_.kind == channel_kind::shard ? "SPUBLISH" : "PUBLISH";
        for (std::size_t i = 0; i < 2 * names; ++i)
            client_.try_execute(raw(verb, name_of(i % names), i), on_success<value>());
        await(2 * (names + (habits_.names == 0 ? names : size_)), "messages and replies have arrived");
    }

    void reset() {
        for (int n = 0; n < static_cast<int>(world_.nodes.size()); ++n) world_.nodes.at(n).drop_clients();
        let_time_pass(500ms);
    }

    void move_slots() {
        const chunk_index moving = world_.keys.chunk_of(key_slot(name_of(0)));
        if (!world_.nodes.migrate(moving, world_.nodes.owner(moving) == 0 ? 1 : 0, 1ms))
            world_.judgement.fail("no migration begins (a fault of the simulator)");
        let_time_pass(500ms);
    }

    // Faster than the server confirms it.
    void visit() {
        for (std::size_t i = 0; i < size_; ++i) client_.subscriber().subscribe("visit:" + std::to_string(i));
        let_time_pass(100ms);
    }

    void leave() {
        constexpr std::size_t prime = 7919;  // larger than any size
        const auto at = [this](std::size_t i) -> std::optional<async_subscriber>& {
            if (habits_.order == leaving_order::scattered) return all_[i * prime % size_];
            return all_[habits_.order == leaving_order::oldest_first ? i : size_ - 1 - i];
        };
        for (std::size_t i = 0; i < size_; ++i) {
            if (habits_.unsubscribes) {
                at(i)->unsubscribe();
                at(i)->punsubscribe();
                at(i)->sunsubscribe();
            }
            at(i).reset();
        }
        let_time_pass(100ms);
        for (int n = 0; n < static_cast<int>(world_.nodes.size()); ++n) {
            const auto has = [&](subscription_kind k) { return world_.nodes.at(n).listeners.has_subscriber(k); };
            if (std::ranges::any_of(std::array{to_channel, to_pattern, to_shard_channel}, has))
                world_.judgement.fail("a subscription has stayed at " + world_.nodes.at(n).name());
        }
    }

    world& world_;
    subscriber_habits habits_;
    std::size_t size_;
    std::size_t arrivals_ = 0;
    wakeup arrived_;
    async_client client_;
    std::vector<std::optional<async_subscriber>> all_;
};

}  // namespace

stepped_plan plan_subscribers(std::uint64_t seed) {
    static constexpr std::array<std::size_t, 4> numbers_of_names{0, 0, 1, 3};
    dice random{seed ^ 0x50B'5C21ULL};
    const bool is_single = random.percent(40);
    subscriber_habits habits{.kind = static_cast<channel_kind>(random.below(3)),
                             .names = random.one_of(numbers_of_names),
                             .slots_move = !is_single && random.percent(50),
                             .unsubscribes = random.percent(60),
                             .order = static_cast<leaving_order>(random.below(3))};
    std::size_t size = 4 * random.between<std::size_t>(100, 400);
    if (random.percent(15)) {
        habits.options.when_full = overflow::wait;
        size = 4 * random.between<std::size_t>(25, 100);
    }
    if (random.percent(30)) habits.options.max_messages = 1;
    return {.servers = quick_servers(seed, is_single),
            .size = size,
            .things = habits.text() + (is_single ? "; single server" : "; cluster"),
            .use_client = [habits](world& w, std::size_t n, step_log& log) {
                many_subscribers{w, habits, n}.go(log);
            }};
}

}  // namespace valkeyxx::simulation::backlog
