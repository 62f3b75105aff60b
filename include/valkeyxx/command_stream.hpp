// Runs any number of commands in bounded memory. Creates commands when there is room for them, and reports their
// results in order.
//
//   std::ifstream file{"users.txt"};
//   auto next = [&]() -> std::optional<vk::command<bool>> {
//       std::string key, name;
//       if (!(file >> key >> name)) return std::nullopt;
//       return set(key, name);
//   };
//   vk::execute_stream(cluster, next, [&](std::size_t n, const vk::result<bool>& r) { if (!r) report(n, r.error()); });
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/client.hpp>

namespace valkeyxx {

/// The size of a chunk. A synchronous client has up to two chunks in progress, and an asynchronous client one. Each
/// chunk is a pipeline with its own `config::command_timeout`. A chunk has at least one command, whatever the options
/// say: with 0, each command is a chunk.
struct stream_options {
    std::size_t chunk = 1000;             ///< the number of commands in a chunk
    std::size_t chunk_bytes = 1'048'576;  ///< a chunk also ends when its requests have this size
};

namespace detail {

/// Keeps the order of the pipelines in it: their commands for one slot take effect in order. One thread runs them.
class pipeline_sequence {
  public:
    struct state;

    pipeline_sequence();
    pipeline_sequence(const pipeline_sequence&) = delete;
    pipeline_sequence& operator=(const pipeline_sequence&) = delete;
    ~pipeline_sequence();

  private:
    friend class running_pipeline;
    std::unique_ptr<state> state_;
};

/// A pipeline that is running; its destructor waits for it.
class running_pipeline {
  public:
    struct state;

    running_pipeline(client& c, const pipeline& batch, pipeline_result& into, pipeline_sequence& part_of);
    running_pipeline(const running_pipeline&) = delete;
    running_pipeline& operator=(const running_pipeline&) = delete;
    /// Waits until all commands have a result.
    ~running_pipeline();

  private:
    std::unique_ptr<state> state_;
};

template <class Next>
using streamed_reply =
    typename std::remove_cvref_t<decltype(**std::declval<std::invoke_result_t<Next&>*>())>::reply_type;

/// One of the two chunks.
struct stream_chunk {
    pipeline batch{};
    pipeline_result done{};
    std::size_t first = 0;  // the number of its first command

    /// Fills it with new commands. Returns false if there are none left.
    template <class Next>
    bool fill(Next& next, std::size_t& number, bool& more, const stream_options& options) {
        batch.clear();
        first = number;
        while (more && (batch.empty() || (batch.size() < options.chunk && batch.bytes() < options.chunk_bytes))) {
            if (auto c = next()) {
                batch.add(*c);
                ++number;
            } else {
                more = false;
            }
        }
        return !batch.empty();
    }
    template <class R, class Tell>
    void tell_all(Tell& tell) const {
        constexpr bool fits = std::invocable<Tell&, std::size_t, result<R>>;
        static_assert(
            fits, "the callback must take a std::size_t and a valkeyxx::result<T>, by value or as a const reference");
        for (std::size_t i = 0; i < batch.size(); ++i) {
            auto outcome = done.get<R>(i);
            if constexpr (fits)
                tell(first + i, outcome ? std::move(outcome) : result<R>{outcome.error().at(first + i)});
        }
    }
};

}  // namespace detail

/// Calls `next()` for commands, as `optional<command<R>>`, until it returns nullopt, and runs them. Calls `tell(n,
/// result<R>)` for each command in order; n starts at 0. Returns the number of commands.
///
/// A `borrowed` value, or the buffer of into(), is in use until `tell` gets the result of its command.
///
/// Commands for the same slot take effect in order. As in a pipeline, each succeeds or fails separately. Both functions
/// run on the calling thread and may use the client. The time that they take does not count towards
/// `config::command_timeout`. If one throws, execute_stream() waits for the commands that have been sent, does not
/// report them, and rethrows. If a `cancel_scope` is cancelled before `next` has returned nullopt, it reports the
/// commands that it has taken, and throws `exception` with `cancelled`.
template <std::invocable Next, class Tell>
std::size_t execute_stream(client& c, Next next, Tell tell, stream_options options = {}) {
    using reply = detail::streamed_reply<Next>;
    std::array<detail::stream_chunk, 2> chunks;
    detail::pipeline_sequence sequence;
    std::array<std::optional<detail::running_pipeline>, 2> running;  // the last one: destroyed before what it uses
    std::size_t number = 0;
    bool more = true;
    const auto start = [&](std::size_t i) {
        if (!this_thread_cancelled() && chunks[i].fill(next, number, more, options))
            running[i].emplace(c, chunks[i].batch, chunks[i].done, sequence);
    };
    start(0);
    for (std::size_t now = 0; running[now]; now = 1 - now) {
        start(1 - now);
        running[now].reset();  // waits
        chunks[now].template tell_all<reply>(tell);
    }
    if (more) {
        detail::throw_error(error{{.code = errc::cancelled,
                                   .text = "the stream was cancelled after " + std::to_string(number) + " commands",
                                   .executed = number == 0 ? executed::no : executed::unknown}});
    }
    return number;
}

/// The same for a range of commands that have the same reply type.
template <class Range, class Tell>
    requires requires(const Range& r) { std::begin(r) != std::end(r); }
std::size_t execute_stream(client& c, const Range& commands, Tell tell, stream_options options = {}) {
    auto at = std::begin(commands);
    const auto end = std::end(commands);
    using element = std::remove_cvref_t<decltype(*at)>;
    const auto next = [&]() -> std::optional<element> {
        if (at == end) return std::nullopt;
        std::optional<element> one{*at};
        ++at;
        return one;
    };
    return execute_stream(c, next, std::move(tell), options);
}

}  // namespace valkeyxx
