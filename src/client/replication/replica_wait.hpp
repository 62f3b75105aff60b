// Keeps the replies to the confirmed writes of one connection until enough replicas have the writes. See decision 030.
//
// WAIT counts for all earlier writes of its connection, and holds up what follows on it. It is sent in slices, so that
// a dead connection is noticed. For a write that WAIT may not cover, INFO REPLICATION before and after it gives the
// offsets of the primary and its replicas. INFO also follows a WAIT that ends late: see write_history. Requires the
// engine's lock.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "client/connection/connection.hpp"
#include "client/connection/replica_listener.hpp"
#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/doubtful_writes.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

class connection_context;

class replica_wait final : public replica_listener, public request_holder, private timed {
  public:
    /// The requests that it passes to these functions are in no queue.
    class owner {
      public:
        virtual void confirmed(request& write, reply_view reply) noexcept = 0;
        /// @param may_pass  the connection or the primary has changed, so another run may be confirmed
        virtual void not_confirmed(request& write, const error& why, bool may_pass) noexcept = 0;
        /// Whether a write for these keys waits at the same node, and the WAIT of `asking` says nothing about it.
        [[nodiscard]] virtual bool has_other_write(const replica_wait& asking,
                                                   routing::order_key keys) const noexcept = 0;
        /// The WAIT on this connection has its reply, or the connection is lost.
        virtual void wait_has_ended(const connection& on) noexcept = 0;
        /// Removes a write that is still kept, and ends it.
        virtual void give_up(request& write, giving_up why) noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// @param name  unique in the client, and not `no_carrier`
    replica_wait(connection_context& context, owner& who, routing::doubtful_writes& doubts,
                 routing::doubtful_writes::carrier name) noexcept
        : context_{context}, owner_{who}, doubts_{doubts}, name_{name} {}
    /// nullptr: the connection has none.
    [[nodiscard]] static replica_wait* of(const connection& c) noexcept;

    /// Requires !on().
    void attach(std::shared_ptr<connection> to) noexcept;
    /// Returns the connection. Requires !has_writes().
    std::shared_ptr<connection> detach() noexcept;
    [[nodiscard]] connection* on() const noexcept { return on_.get(); }
    [[nodiscard]] bool is_lost() const noexcept { return is_lost_; }
    /// Whether neither it nor its connection has anything in progress.
    [[nodiscard]] bool is_idle() const noexcept;

    /// The write is about to be sent on the connection, so WAIT may follow before its reply.
    void expect(const request& write) noexcept {
        const int replicas = write.own().replicas();
        if (replicas != 0 && (lowest_ == 0 || replicas < lowest_)) need(replicas, write.deadline());
        if (replicas != 0 && !routing::may_be_covered_by_wait(write.facts()) && !on_->history().lacks_offsets())
            needs_offsets_ = true;
    }
    /// Takes over a write that has its reply. It stays with the caller if this throws.
    /// @param is_covered  WAIT counts for it: see routing::is_covered_by_wait()
    void keep(request& write, reply_view reply, bool is_covered);
    /// Removes a write that is kept.
    void remove(request& write) noexcept override;
    void give_up(engine& /*e*/, request& write, giving_up why) override { owner_.give_up(write, why); }
    [[nodiscard]] send_progress how_far() const noexcept override { return send_progress::answered; }
    /// The write was given up. WAIT goes on for it, since its caller may repeat it.
    void owe(const request& write, std::uint64_t next_number) noexcept;

    /// The number of replicas for the next WAIT, or for the one in progress; 0: none is needed.
    [[nodiscard]] int replicas() const noexcept { return lowest_; }
    /// Whether WAIT is in progress, or has to be sent again.
    [[nodiscard]] bool is_waiting() const noexcept { return due_ != 0 || rounds_ != 0; }
    [[nodiscard]] bool has_asked() const noexcept { return due_ != 0; }
    [[nodiscard]] bool can_ask() const noexcept;
    /// Requires can_ask().
    void ask() noexcept;
    /// What the last WAIT that has found too few replicas has counted.
    [[nodiscard]] int last_count() const noexcept { return last_count_; }

    /// Whether it keeps a write that may have one of these keys.
    [[nodiscard]] bool has_write_for(routing::order_key keys) const noexcept;
    /// Whether a WAIT has ended with too few replicas, and none has had enough since.
    [[nodiscard]] bool is_stalled() const noexcept { return rounds_ != 0 && found_ < lowest_; }
    [[nodiscard]] std::size_t writes() const noexcept { return count_; }
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

    void answered(reply_view reply) override;
    void lost(const error& why) noexcept override;
    [[nodiscard]] bool has_writes() const noexcept override { return count_ != 0; }
    void for_each_write(const std::function<void(request&)>& use) const override {
        for (const kept& k : kept_) {
            if (k.write != nullptr) use(*k.write);
        }
    }

  private:
    // A write with its reply.
    struct kept {
        static constexpr std::int64_t by_wait = -1;
        static constexpr std::int64_t unknown = -2;

        request* write = nullptr;                      // nullptr: it has left
        io::time_point until = io::time_point::max();  // for the confirmation of a write that blocks
        std::int64_t offset = by_wait;                 // that the replicas need, if WAIT may not cover it
        std::unique_ptr<value> large;                  // nullptr: the reply is in `node` and `text`
        resp::node node{};
        std::array<char, 23> text{};
        bool is_covered = false;
        bool is_script_at_replica = false;

        [[nodiscard]] io::time_point deadline() const noexcept { return std::min(until, write->deadline()); }
        [[nodiscard]] reply_view reply() const noexcept {
            return large ? large->view() : reply_view{text.data(), &node};
        }
    };

    void need(int replicas, io::time_point deadline) noexcept;
    void send(io::time_point now);
    [[nodiscard]] io::clock::duration slice(io::time_point now) const noexcept;
    void read_offsets(reply_view reply);
    void end_round();
    void check_offsets() noexcept;
    void refused(const error& why);
    [[nodiscard]] bool is_confirmed(kept& k, io::time_point now) noexcept;
    void plan_next_round(io::time_point now) noexcept;
    kept take(std::size_t index) noexcept;
    void fail(std::size_t index, const error& why, bool may_pass) noexcept;
    void fail_all(const error& why, bool may_pass) noexcept;
    void stop() noexcept;
    void close_gaps() noexcept;
    void on_due(io::time_point /*now*/) noexcept override {}  // the end of its turn sends WAIT again

    connection_context& context_;
    owner& owner_;
    routing::doubtful_writes& doubts_;
    const routing::doubtful_writes::carrier name_;
    std::shared_ptr<connection> on_;
    std::vector<kept> kept_;  // request::position is the index
    std::size_t count_ = 0;   // of those that have not left
    std::size_t bytes_ = 0;
    int lowest_ = 0;

    int last_count_ = 0;
    io::time_point owed_at_{};         // when the last write was given up
    io::time_point first_deadline_{};  // of the write that has set `lowest_`
    io::time_point began_{};           // for the observer
    bool is_lost_ = false;
    bool needs_offsets_ = false;  // a write does

    // A round is WAIT, after INFO if `has_offsets_`, and before INFO if `has_info_`.
    int due_ = 0;             // its replies that have not arrived
    int rounds_ = 0;          // in a row that have found too few replicas
    int found_ = 0;           // by its WAIT
    int contradictions_ = 0;  // rounds in a row for which routing::are_imitated() holds
    bool has_offsets_ = false;
    bool has_info_ = false;
    bool prompts_ = false;  // WAIT would return at once: it has to ask for more replicas, so that they report
    std::optional<topology::replica_offsets> offsets_;
    std::optional<error> wait_error_;
    std::optional<error> info_error_;
};

}  // namespace valkeyxx::clients
