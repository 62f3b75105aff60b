// Calls of the public clients, with their results and virtual times.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <variant>

#include "scenarios/support/run.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_session.hpp>
#include <valkeyxx/async_subscriber.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/session.hpp>

namespace valkeyxx::scenarios {

/// A call that has begun. It takes the place of std::future, which would block all simulated threads.
template <class Outcome>
class pending {
  public:
    pending() = default;
    pending(pending&&) noexcept = default;
    /// Waits for the thread of run_in_thread().
    ~pending() {
        if (thread_) thread_->join_until(simulation::time_point::max());
    }

    /// For an asynchronous function.
    [[nodiscard]] auto callback() const {
        return [to = state_](Outcome outcome) {
            EXPECT_FALSE(to->outcome.has_value()) << "a call has ended twice";
            to->outcome.emplace(std::move(outcome));
            to->ended = simulation::scheduler::now();
            to->news.notify();
        };
    }
    /// `work` must not throw.
    template <class Work>
    void run_in_thread(Work work) {
        thread_ =
            simulation::machine::current().start_thread([work = std::move(work), done = callback()] { done(work()); });
    }

    [[nodiscard]] bool has_ended() const { return state_->outcome.has_value(); }
    // These wait for the end.
    Outcome& get() const { return *ended().outcome; }
    [[nodiscard]] virtual_time took() const { return ended().ended - state_->begun; }

  private:
    struct state {
        simulation::time_point begun = simulation::scheduler::now();
        simulation::time_point ended;
        std::optional<Outcome> outcome;
        simulation::wakeup news;
    };
    state& ended() const {
        state_->news.wait([this] { return has_ended(); });
        return *state_;
    }

    std::shared_ptr<state> state_ = std::make_shared<state>();
    std::shared_ptr<simulation::simulated_thread> thread_;
};

template <class Work>
auto in_thread(Work work) {
    pending<decltype(work())> begun;
    begun.run_in_thread(std::move(work));
    return begun;
}

enum class client_kind : std::uint8_t { synchronous, asynchronous };
using enum client_kind;
inline std::ostream& operator<<(std::ostream& out, client_kind kind) {
    return out << (kind == synchronous ? "a synchronous client" : "an asynchronous client");
}

/// For a scenario that runs with both kinds.
class either_client {
  public:
    either_client(client_kind kind, const config& settings)
        : client_{kind == synchronous ? either{client{settings}} : either{async_client{settings}}} {}

    template <class Use>
    auto visit(Use use) {
        return std::visit(use, client_);
    }

  private:
    using either = std::variant<client, async_client>;
    either client_;
};

inline stats statistics_of(either_client& c) {
    return c.visit([](auto& any) { return any.statistics(); });
}

/// All zero if the client does not know the node.
template <class Client>
node_stats statistics_of(Client& c, const endpoint& node) {
    for (const node_stats& each : c.node_statistics()) {
        if (each.node == node) return each;
    }
    return {};
}
inline node_stats statistics_of(either_client& c, const endpoint& node) {
    return c.visit([&node](auto& any) { return statistics_of(any, node); });
}

template <class Client, class What, class... More>
auto execute_without_throwing(Client& c, const What& what, const More&... more) {
    if constexpr (std::same_as<What, pipeline>) {
        return c.execute(what, more...);
    } else {
        return c.try_execute(what, more...);
    }
}

/// Begins a command, pipeline or transaction, at a client or session. A synchronous one gets a thread for it.
template <class Client, class What, class... Target>
auto start(Client& c, const What& what, const Target&... to) {
    if constexpr (std::same_as<Client, either_client>) {
        return c.visit([&](auto& any) { return start(any, what, to...); });
    } else if constexpr (std::derived_from<Client, client> || std::same_as<Client, session>) {
        return in_thread([&c, what, to...] { return execute_without_throwing(c, what, to...); });
    } else {
        pending<decltype(execute_without_throwing(std::declval<client&>(), what))> begun;
        execute_without_throwing(c, what, to..., begun.callback());
        return begun;
    }
}

/// The same, and waits for the result.
template <class Client, class What, class... Target>
auto call(Client& c, const What& what, const Target&... to) {
    return std::move(start(c, what, to...).get());
}

/// Waits for it.
inline message next_of(async_subscriber& feed) {
    const pending<result<message>> next;
    feed.next(next.callback());
    return next.get().value();
}

/// For example "timed_out, not run", "connection_lost, may have run" or "timed_out, has run".
inline std::string ending_of(const error& why) {
    const char* const effect = why.executed() == executed::no    ? ", not run"
                               : why.executed() == executed::yes ? ", has run"
                                                                 : ", may have run";
    return std::string{to_string(why.which())} + effect;
}
/// "ok" if it has a value. The message of an error goes into the trace.
template <class T>
std::string ending_of(const result<T>& r) {
    if (r) return "ok";
    note("a result is: " + r.error().message());
    return ending_of(r.error());
}

}  // namespace valkeyxx::scenarios
