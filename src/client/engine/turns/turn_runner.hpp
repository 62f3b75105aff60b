// The end of a turn, which is one piece of work under the engine's lock: runs completion handlers without the lock,
// writes the output buffers, and sets the timer. Everything here requires the lock, unless it says otherwise.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <mutex>
#include <utility>

#include "base/annotated_atomic.hpp"
#include "client/connection/completion.hpp"
#include "client/connection/retired.hpp"
#include "client/engine/turns/flusher.hpp"
#include "client/engine/turns/pause.hpp"
#include "client/engine/turns/staged_commands.hpp"
#include "io/forward.hpp"
#include "io/thread_id.hpp"

namespace valkeyxx::clients {

class turn_runner {
  public:
    explicit turn_runner(engine& e);
    ~turn_runner();

    /// Runs `c` after the lock was released.
    void defer(completion& c) noexcept {
        completions_.push_back(c);
        if (is_stopped_ && completing_anywhere()) [[unlikely]]
            ++chained_;
    }
    /// Where to store the replies to plain requests, until their completions have run. nullptr: there is no memory for
    /// so many bytes.
    [[nodiscard]] stored_replies* room_for_replies(std::size_t bytes) noexcept {
        if (replies_ && replies_->text.room() >= bytes) [[likely]]
            return replies_.get();
        return more_room_for_replies(bytes);
    }
    /// Where a callback may leave a command that may be plain. Does not require the lock.
    [[nodiscard]] staged_commands& staged() noexcept { return staged_; }
    /// Starts the staged commands, if there are any.
    void start_staged() noexcept {
        if (!staged_.empty()) [[unlikely]]
            start_all_staged();
    }
    /// A command has got its reply without the network, so its completion may run in the same turn.
    void note_hit(io::time_point now) noexcept { last_hit_ = now; }

    /// Destroys an object that has ended later, since it may still be on the stack.
    void retire(std::unique_ptr<substitute> done) noexcept { retired_.add(std::move(done)); }
    void retire(std::shared_ptr<connection> done) noexcept { retired_connections_.add(std::move(done)); }

    [[nodiscard]] flusher& output() noexcept { return output_; }
    /// Sends what was queued: soon, or after the other completions of the turn whose completion has queued it.
    void flush_soon() noexcept;
    /// The same for a caller of a synchronous client that has started its call. Releases the lock while it writes.
    void flush_soon(std::unique_lock<std::mutex>& lock) noexcept;
    /// Whether flush_soon() would do nothing. This is so after most replies that a thread has read directly.
    [[nodiscard]] bool at_rest() const noexcept;
    /// flush_soon() for a call that has probably queued nothing: it does not wake an event loop in vain.
    void flush_if_needed() noexcept;
    /// At the end of a call that does not wait for a result: see engine::call_scope. May release the lock.
    void end_call(std::unique_lock<std::mutex>& lock) noexcept;
    void end_turn(std::unique_lock<std::mutex>& lock) noexcept { end_turn(lock, flush::may_wait); }

    /// Ends the pause at that time or when the client is closed; immediately if it is closed already.
    void start_pause(pause& p, io::time_point until) noexcept;
    /// The pause ends without a notification.
    static void cancel(pause& p) noexcept;

    /// Whether this thread is running a completion of this client.
    [[nodiscard]] bool completing_here() const noexcept;
    /// Whether it is running one of any client. Does not require the lock.
    [[nodiscard]] static bool completing_anywhere() noexcept;
    /// The completion that this thread is running has thrown. This must not keep others from running, so the event loop
    /// throws the exception later. Without an event loop, in the destructor of the client and in a forked child, this
    /// ends the program. The caller does not hold the lock.
    void leave_to_loop(std::exception_ptr why) noexcept;

    /// The client is being closed: ends all pauses, and stops the timer unless pops need it.
    void stop() noexcept;
    /// Ends the turn that has closed the engine, and waits until the pops that were sent have ended. A completion of
    /// any client does not wait: it leaves them to the event loop, or to their own threads.
    void await_pops(std::unique_lock<std::mutex>& lock) noexcept;
    /// Closes the engine, and runs all completions. When it returns, the completions that were running have returned,
    /// too. But if a completion of any client calls it, it does not wait for other threads, since they may be waiting
    /// for this one. The caller does not hold the lock.
    void close_and_tell();
    /// For the client's destructor; the event loop may be destroyed afterwards and is not used any more. Like
    /// close_and_tell(), but also runs completions that are added meanwhile. A subscriber can still call the engine.
    /// If a completion calls it, pops end without a wait for their replies.
    void leave_loop();
    /// In a forked child: the completions belong to the parent, and so does the event loop.
    void inherit() noexcept;
    /// In a forked child: keeps an object of the parent, which must never be destroyed.
    void keep_for_parent(std::unique_ptr<substitute> inherited) noexcept {
        of_parent_.substitutes.add(std::move(inherited));
    }

  private:
    // A thread that is running completions.
    struct completing : boost::intrusive::list_base_hook<> {
        io::thread_id thread = io::this_thread_id();
        std::uint64_t round = 0;
        bool has_loop = true;  // run() of the event loop can throw their exceptions
        completion_queue left;
        std::unique_ptr<stored_replies> replies;  // of those that are plain requests
    };
    // Whether a turn may leave the commands of its completions to a turn that it posts: see flusher::can_wait().
    enum class flush : std::uint8_t { now, may_wait };

    void end_turn(std::unique_lock<std::mutex>& lock, flush when) noexcept;
    void run_completions(std::unique_lock<std::mutex>& lock);
    void take_back_completions() noexcept;
    [[nodiscard]] bool has_nothing_to_flush() const noexcept;
    void start_all_staged() noexcept;
    [[nodiscard]] stored_replies* more_room_for_replies(std::size_t bytes) noexcept;
    // Their completions have run.
    void reuse_replies(std::unique_ptr<stored_replies> done) noexcept;
    void flush_now(std::unique_lock<std::mutex>* lock = nullptr) noexcept;
    void destroy_retired() noexcept;
    void post_flush() noexcept;
    void post_turn() noexcept;
    void arm_timer() noexcept;
    void keep_timer_for_pops() noexcept;
    // False: the engine belongs to the parent process, or leave_loop() has been called.
    [[nodiscard]] bool has_loop() const noexcept;

    engine& engine_;
    flusher output_;
    completion_queue completions_;
    std::unique_ptr<stored_replies> replies_;  // to the plain requests among them
    boost::intrusive::list<completing> completing_;
    std::uint64_t rounds_ = 0;           // counts calls of run_completions()
    std::uint64_t chained_ = 0;          // completions that other completions, of any client, have added since stop()
    std::condition_variable completed_;  // after close(): a call of run_completions() has ended
    staged_commands staged_;
    boost::intrusive::list<pause, boost::intrusive::constant_time_size<false>> pauses_;
    retired<std::unique_ptr<substitute>> retired_;
    retired<std::shared_ptr<connection>> retired_connections_;
    std::unique_ptr<io::timer> timer_;  // nullptr after leave_loop()
    io::time_point armed_ = io::time_point::max();
    io::time_point last_hit_{};
    base::annotated_atomic<int> posting_{0};  // threads in post_turn() without the lock
    bool was_posted_unlocked_ = false;        // by the last post
    bool flush_posted_ = false;
    bool is_stopped_ = false;
    bool is_last_ = false;  // each turn runs all completions
    // In a forked child: objects of the parent, which must be neither used nor destroyed.
    struct {
        completion_queue waiting;
        boost::intrusive::list<completing> running;
        retired<std::unique_ptr<substitute>> substitutes;
        retired<std::shared_ptr<connection>> connections;
    } of_parent_;
};

}  // namespace valkeyxx::clients
