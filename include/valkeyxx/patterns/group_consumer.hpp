// A worker for the entries of streams: each is done at least once, or is moved to a dead-letter stream.
//
//   vk::group_consumer consumer{cluster, "mail", "senders"};
//   consumer.run([](const vk::job& job) { send_mail(job.field("to").value()); });   // until consumer.stop()
//
// See docs/stream-consumer.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/codec.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/patterns/detail/user_function.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

class async_client;
class client;

namespace detail {
struct consumer_state;
}

/// An entry of a stream, as a consumer passes it to its function.
struct job {
    std::string stream = {};
    std::string id = {};
    std::vector<std::pair<std::string, std::string>> fields = {};
    std::int64_t attempt = 1;  ///< counted over all consumers of the group
    /// Cancelled when the consumer stops, when `job_timeout` has passed, or when the lease is lost or was not renewed
    /// in time. A long job may then give up, by an exception or an error. A plain return means that it is done.
    cancel_source interrupt = {};

    /// Throws `exception` with `cancelled` if `interrupt` is cancelled, so that the job runs again.
    void throw_if_interrupted() const {
        if (interrupt.cancelled()) detail::throw_error(error{errc::cancelled, "the job was interrupted"});
    }

    /// The first field of this name. Errors: `invalid_argument` if there is none; those of the conversion.
    template <storable T = std::string>
    [[nodiscard]] result<T> field(std::string_view name) const {
        for (const auto& one : fields) {
            if (one.first == name) return from_stored<T>(one.second);
        }
        return error{errc::invalid_argument, "the entry " + id + " has no field '" + std::string{name} + "'"};
    }
};

/// Options of a `group_consumer`. The consumers of a group may differ in them.
struct consumer_options {
    /// How many jobs run at once, over all streams: 1 to 1,000.
    exact<int> concurrency = 1;
    /// Others take over the entries of a consumer that has been silent for so long. Jobs may take longer.
    time_span lease = std::chrono::seconds{30};
    /// After so many attempts that have failed, or whose consumer has died, an entry becomes a dead letter.
    exact<int> max_attempts = 10;
    /// The pause after the first failure. It doubles with each further one, up to `max_retry_pause`.
    time_span retry_pause = std::chrono::seconds{1};
    time_span max_retry_pause = std::chrono::minutes{5};
    /// A job that takes longer is interrupted, and its lease is not renewed any more. 0: no limit.
    time_span job_timeout = {};
    /// Deletes entries that are done or dead. Only for streams that no other group reads.
    bool delete_finished = false;
    /// How often the consumer looks for entries whose lease or pause has ended. New entries wake it at once.
    time_span check_interval = std::chrono::seconds{1};
    /// The limit for each of its commands. A shard that goes down delays the streams of others once, for so long.
    time_span timeout = std::chrono::seconds{2};
    /// When it stops, it waits so long after its last job for servers to take the acknowledgements.
    time_span stop_timeout = std::chrono::seconds{1};
    /// Part of its name in XINFO CONSUMERS, such as the host name. Need not be unique.
    std::string label = {};
    /// Gets what the consumer copes with: failed commands, failed jobs, lost leases, deleted entries and streams. May
    /// be called from several threads at once.
    std::function<void(const error&)> on_error = {};
};

/// How far a group is behind in one stream.
struct stream_lag {
    std::string stream;
    /// Entries that no consumer has taken yet. Beyond 100 or a megabyte, this is the server's count, or nullopt if it
    /// has none.
    std::optional<std::int64_t> waiting;
    std::int64_t pending = 0;  ///< entries that run, wait for a retry, or belong to a dead consumer
    std::int64_t dead = 0;     ///< the length of the dead-letter stream
    /// The age of the oldest entry that is waiting or pending, by its ID and the server's clock; 0 if there is none.
    std::chrono::milliseconds oldest{0};
};

/// The key of the dead letters of a stream, in the same slot.
[[nodiscard]] std::string dead_letter_stream(std::string_view stream);

/// A member of a consumer group, for a synchronous client. Thread-safe. The client must outlive it.
class group_consumer {
  public:
    /// Sends nothing yet. Throws `exception` with `invalid_argument` for options out of range.
    /// @param streams  one key or up to 100, in any slots
    group_consumer(client& servers, const strings& streams, const std::string& group, consumer_options options = {});
    group_consumer(const group_consumer&) = delete;
    group_consumer& operator=(const group_consumer&) = delete;
    ~group_consumer();

    /// Calls `work(const job&)` for each entry, on threads of the consumer, until stop() is called or the caller's
    /// `cancel_scope` is cancelled. `work` returns void or `result<void>`; an exception or an error fails the attempt.
    /// An object runs once. Goes on through outages. Throws `exception` for errors that last, such as NOPERM, WRONGTYPE
    /// and a destroyed group, after the running jobs have ended. The threads have the signal mask of the caller.
    template <class Work>
    void run(Work work) {
        try_run(std::move(work)).value();
    }
    /// The same, but returns the error.
    template <class Work>
    result<void> try_run(Work work) {
        return run_with(detail::plain_function<void, job>(&work));
    }

    /// Takes no more entries, and lets run() return when the running jobs have ended. Does not wait. Also counts if it
    /// comes before run(). Not for signal handlers.
    void stop() noexcept;

    /// Asks the servers, also without run(). In the order of the streams. Throws `exception` if one does not answer.
    [[nodiscard]] std::vector<stream_lag> lag() { return try_lag().value(); }
    /// The same, but returns the error.
    result<std::vector<stream_lag>> try_lag();

  private:
    result<void> run_with(detail::user_function<void, job> work);

    std::shared_ptr<detail::consumer_state> consumer_;
};

/// A `group_consumer` for an asynchronous client. A handler is a callback for a `result`, or, with
/// <valkeyxx/patterns/asio.hpp>, a completion token.
class async_group_consumer {
  public:
    async_group_consumer(async_client& servers, const strings& streams, const std::string& group,
                         consumer_options options = {});
    async_group_consumer(const async_group_consumer&) = delete;
    async_group_consumer& operator=(const async_group_consumer&) = delete;
    /// An unfinished run() acknowledges nothing more, and fails with `client_closed` when its jobs have ended.
    ~async_group_consumer();

    /// As group_consumer::run(), on the client's event loop. `work` may also return an `asio::awaitable`, or take a
    /// `std::function<void(result<void>)>` after the job and call it later. The job lives until then, and fails if that
    /// function is destroyed without a call. Asio's cancellation acts as stop().
    template <class Work, class Handler>
    auto run(Work work, Handler&& handler) {
        return detail::start_pattern<void>(loop_, running(detail::any_function<void, job>(loop_, std::move(work))),
                                           std::forward<Handler>(handler));
    }
    /// The same, but a completion token gets the `result<void>`.
    template <class Work, class Handler>
    auto try_run(Work work, Handler&& handler) {
        auto start = running(detail::any_function<void, job>(loop_, std::move(work)));
        return detail::start_pattern<void, false>(loop_, std::move(start), std::forward<Handler>(handler));
    }

    /// As group_consumer::stop().
    void stop() noexcept;

    /// As group_consumer::lag().
    template <class Handler>
    auto lag(Handler&& handler) {
        return detail::start_pattern<std::vector<stream_lag>>(loop_, asking_for_lag(), std::forward<Handler>(handler));
    }
    /// The same, but a completion token gets the `result`.
    template <class Handler>
    auto try_lag(Handler&& handler) {
        return detail::start_pattern<std::vector<stream_lag>, false>(loop_, asking_for_lag(),
                                                                     std::forward<Handler>(handler));
    }

  private:
    detail::operation<void> running(detail::user_function<void, job> work);
    detail::operation<std::vector<stream_lag>> asking_for_lag();

    boost::asio::io_context& loop_;
    std::shared_ptr<detail::consumer_state> consumer_;
};

}  // namespace valkeyxx
