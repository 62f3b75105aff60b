// One run of a cell of the wide table, and what a row provides for it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "harness.hpp"
#include "semaphore.hpp"
#include "wide/samples.hpp"
#include "wide/setup.hpp"

namespace valkeyxx::bench::wide {

/// The commands of a pipeline, or the calls in flight.
inline constexpr std::size_t batch_size = 100;

/// Measures from the middle of a steady load: after the first step, which may connect, and a fifth of the run's length.
class pace {
  public:
    explicit pace(limits length) : clock_{length} {}

    /// So many more operations are done. Returns whether the run goes on.
    bool step(std::uint64_t operations);
    /// There is work for only so many operations. The run ends early if they are done.
    void has_work_for(std::uint64_t operations) { work_ = operations; }
    [[nodiscard]] bool is_over() const { return phase_ == phase::over; }
    [[nodiscard]] const measurement& clock() const { return clock_; }

  private:
    enum class phase { connecting, warming_up, measuring, over };

    measurement clock_;
    phase phase_ = phase::connecting;
    std::uint64_t warm_at_ = 0;
    std::uint64_t work_ = UINT64_MAX;
    std::uint64_t done_ = 0;
};

struct run {
    setup& clients;
    samples& data;
    pace time;

    /// Calls `one` with the samples in turn until the run is over.
    template <class One>
    void one_by_one(One one) {
        constexpr std::size_t between_looks_at_clock = 10;
        do {
            for (std::size_t i = 0; i < between_looks_at_clock; ++i) one(data.next());
        } while (time.step(between_looks_at_clock));
    }
};

/// `batch_size` chains of asynchronous calls, in which each call starts the next.
class flight {
  public:
    explicit flight(run& r) : run_{r}, client_{r.clients.async()} {}

    /// Calls `begin_chain` for each chain on the client's thread, and waits until all have ended.
    void fly(const std::function<void()>& begin_chain);

    async_client& client() { return client_; }
    const sample& next() { return run_.data.next(); }
    /// A call is done. If this returns false, its chain has ended and must not use this object any more.
    bool goes_on() {
        if (++done_ % batch_size == 0) run_.time.step(batch_size);
        if (!run_.time.is_over()) return true;
        if (--chains_ == 0) landed_.release();
        return false;
    }

  private:
    run& run_;
    async_client& client_;
    std::size_t done_ = 0;
    std::size_t chains_ = batch_size;
    semaphore landed_;
};

inline void expect(bool is_right) {
    if (!is_right) [[unlikely]]
        die("a reply is wrong");
}

using driver = std::function<void(run&)>;

struct row {
    std::string_view name;
    bool has_sizes = true;
    bool reads = false;  ///< from the replica, if there is one
    /// Fills the empty servers.
    std::function<void(client&, const samples&)> fill = {};
    /// The interfaces of valkeyxx; empty if the row has no such cell.
    driver single = {};
    driver pipelines = {};
    driver callbacks = {};
    driver coroutines = {};
    /// hiredis, with one operation at a time or with `batch_size`.
    std::function<void(run&, std::size_t width)> baseline = {};
};

/// The loop of most baselines: `send` queues an operation, and `take` reads and checks its replies.
void run_batches(run& r, std::size_t width, bool reads, const std::function<void(link&, const sample&)>& send,
                 const std::function<void(link&, const sample&)>& take);

void add_commands(std::vector<row>& rows);
void add_messages(std::vector<row>& rows);
void add_scans(std::vector<row>& rows);
void add_patterns(std::vector<row>& rows);

}  // namespace valkeyxx::bench::wide
