// What leader_follower needs of an engine, its connections and their event loop, with a server that
// answers one request after the other.
// It does what src/client does about who reads and who writes; threads are run one at a time (schedule.hpp), and may be
// changed for another one wherever they would sleep or are without the lock.
#pragma once

#include <algorithm>
#include <chrono>
#include <compare>
#include <deque>
#include <functional>
#include <mutex>
#include <utility>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "io/socket_watch.hpp"
#include "schedule.hpp"

namespace valkeyxx::io {

struct time_point {
    model::schedule::time at = 0;
    static constexpr time_point max() { return {model::schedule::never}; }
    auto operator<=>(const time_point&) const = default;
    template <class Duration>
    time_point operator+(Duration d) const {
        return {at + std::chrono::duration_cast<std::chrono::milliseconds>(d).count()};
    }
};
struct clock {
    static time_point now() { return {model::running().now()}; }
};

/// Handlers in their order; `look` finds what the network has brought.
class context {
  public:
    std::function<std::function<void()>()> look;

    void add(std::function<void()> handler) { handlers_.push_back(std::move(handler)); }
    bool run_one_until(time_point until) {
        model::running().pause(
            "an event in the loop", [this] { return find(); }, until.at);
        const bool any = find();
        if (any) {
            auto next = std::move(handlers_.front());
            handlers_.pop_front();
            next();
        }
        model::running().pause("its way back from the loop", [] { return true; });
        return any;
    }
    template <class Duration>
    bool run_one_for(Duration d) {
        return run_one_until(clock::now() + d);
    }
    int poll_one() { return find() ? static_cast<int>(run_one_until(clock::now())) : 0; }
    /// Never sleeps.
    void poll() {
        while (find()) run_one_until(clock::now());
    }

  private:
    bool find() {
        if (handlers_.empty()) {
            if (auto news = look()) handlers_.push_back(std::move(news));
        }
        return !handlers_.empty();
    }
    std::deque<std::function<void()>> handlers_;
};

template <class Handler>
void post(context& loop, Handler handler) {
    loop.add(std::move(handler));
}

}  // namespace valkeyxx::io

namespace valkeyxx::clients {

enum class drive { by_waiters, by_loop };

class completion : public boost::intrusive::list_base_hook<> {
  public:
    virtual void run() = 0;

  protected:
    ~completion() = default;
};

class engine;

/// A command of a caller.
class request {
  public:
    explicit request(io::time_point deadline) : deadline_{deadline} {}
    [[nodiscard]] io::time_point deadline() const { return deadline_; }
    virtual void on_answered() = 0;  ///< by the server
    virtual void on_reply() = 0;

  protected:
    ~request() = default;

  private:
    io::time_point deadline_;
};

class connection {
  public:
    explicit connection(engine& of) : engine_{of} {}

    void submit(request& r) { queued_.push_back(&r); }
    void flush() {
        if (!is_being_written_) send(queued_.size());
    }
    void flush(std::unique_lock<std::mutex>& lock);
    [[nodiscard]] std::size_t backlog() const { return queued_.size() + sent_.size() + replies_.size(); }
    /// The server's part.
    [[nodiscard]] bool asks() const { return !sent_.empty() && !blocks_; }
    /// Whether commands get no reply for now, as one that waits for an event.
    void block(bool on) { blocks_ = on; }
    void answer_one() {
        sent_.front()->on_answered();
        replies_.push_back(sent_.front());
        sent_.pop_front();
    }
    [[nodiscard]] bool can_read_directly() const { return (queued_.empty() || is_being_written_) && !read_directly_; }
    [[nodiscard]] bool is_read_directly() const { return read_directly_; }
    struct direct_read {
        bool got = true;
    };
    direct_read read_directly(std::unique_lock<std::mutex>& lock);
    bool take_data(const direct_read& /*of*/);
    /// What the loop does about it now, if anything.
    std::function<void()> event();
    /// The background thread's way to the same, once the loop has told it.
    [[nodiscard]] bool has_data() const { return watched_ && !replies_.empty(); }
    void arrived();
    void leave_watch();
    /// Without waiting for the loop.
    void look() {
        if (!read_directly_) read();
    }

  private:
    void send(std::size_t requests) {
        const auto end = queued_.begin() + static_cast<std::ptrdiff_t>(requests);
        sent_.insert(sent_.end(), queued_.begin(), end);
        queued_.erase(queued_.begin(), end);
    }
    void read();
    void await_data();

    engine& engine_;
    std::vector<request*> queued_;
    std::deque<request*> sent_;
    std::vector<request*> replies_;
    bool is_being_written_ = false;
    bool read_directly_ = false;
    bool awaited_ = true;  // by the loop, which tells once
    bool watched_ = false;
    bool blocks_ = false;
};

class watched_connections {
  public:
    explicit watched_connections(std::deque<connection>& all) : all_{all} {}
    void begin(io::socket_watch& with) {
        by_ = &with;
        by_->look = [this] {
            std::vector<std::uint32_t> found;
            for (std::uint32_t i = 0; i < all_.size(); ++i) {
                if (all_[i].has_data()) found.push_back(i);
            }
            return found;
        };
    }
    void end() {
        by_ = nullptr;
        for (connection& c : all_) c.leave_watch();
    }
    [[nodiscard]] bool active() const { return by_ != nullptr; }
    void read(std::span<const std::uint32_t> found) {
        for (const std::uint32_t i : found) all_[i].arrived();
    }
    void loop_has_work() {
        loop_has_work_ = true;
        if (by_ != nullptr) by_->wake();
    }
    [[nodiscard]] bool has_loop_work() const { return loop_has_work_; }
    bool take_loop_work() { return std::exchange(loop_has_work_, false); }

  private:
    std::deque<connection>& all_;
    io::socket_watch* by_ = nullptr;
    bool loop_has_work_ = false;
};

class engine {
  public:
    class turn {
      public:
        explicit turn(engine& e) : engine_{e}, lock_{e.mutex()} {}
        ~turn() {
            engine_.end_turn(lock_);
            lock_.unlock();
            model::running().pause("its way on", [] { return true; });
        }

      private:
        engine& engine_;
        std::unique_lock<std::mutex> lock_;
    };
    struct configuration {
        bool io_thread = true;
    };

    explicit engine(int connections) {
        latest = this;
        for (int i = 0; i < connections; ++i) connections_.emplace_back(*this);
        loop_.look = [this]() -> std::function<void()> {
            for (connection& c : connections_) {
                if (auto news = c.event()) return news;
            }
            return {};
        };
    }

    std::mutex& mutex() { return mutex_; }
    /// No thread is changed for another one while it has the lock.
    static bool is_locked() { return !std::unique_lock{latest->mutex_, std::try_to_lock}.owns_lock(); }
    io::context& loop() { return loop_; }
    [[nodiscard]] const configuration& settings() const { return settings_; }
    [[nodiscard]] drive driven() const { return drive_; }
    void set_drive(drive how) { drive_ = how; }
    [[nodiscard]] static bool inherited() { return false; }
    struct reporter {
        [[nodiscard]] static bool wants_starts() { return false; }
    };
    [[nodiscard]] static reporter report() { return {}; }
    struct node_gate {
        static void threads_meet() {}
    };
    [[nodiscard]] static node_gate gate() { return {}; }
    [[nodiscard]] static bool uses_sentinel() { return false; }
    [[nodiscard]] static bool quiet() { return true; }
    [[nodiscard]] static bool at_rest() { return false; }
    void called(io::time_point /*now*/) {}
    static constexpr std::chrono::milliseconds too_late{20};
    void read_arrived(io::time_point /*by*/, const request* /*only*/) {
        for (connection& c : connections_) c.look();
    }
    [[nodiscard]] static bool has_due(io::time_point /*now*/) { return false; }
    connection& at(std::size_t i) { return connections_[i]; }
    watched_connections& watched() { return watched_; }
    /// Runs the server of each connection, until `over`.
    /// @param delay  of each reply
    void serve(const bool& over, model::schedule::time delay) {
        const auto asked = [this] {
            return std::find_if(connections_.begin(), connections_.end(), [](const connection& c) { return c.asks(); });
        };
        for (;;) {
            model::running().pause("a request", [&] { return over || asked() != connections_.end(); });
            if (over) return;
            const auto from = asked();
            if (delay != 0)
                model::running().pause(
                    "time", [] { return false; }, model::running().now() + delay);
            from->answer_one();
        }
    }
    void defer(completion& c) { completions_.push_back(c); }
    void flush_soon(std::unique_lock<std::mutex>& lock) {
        if (drive_ != drive::by_waiters) return flush_soon();
        for (connection& c : connections_) c.flush(lock);
    }
    void flush_soon() {
        if (drive_ == drive::by_waiters) {
            flush();
        } else if (!flush_posted_) {
            flush_posted_ = true;
            io::post(loop_, [this] {
                const turn piece{*this};
                flush_posted_ = false;
            });
            watched_.loop_has_work();
        }
    }

  private:
    void flush() {
        for (connection& c : connections_) c.flush();
    }
    void end_turn(std::unique_lock<std::mutex>& lock) {
        flush();
        while (!completions_.empty()) {
            completion& c = completions_.front();
            completions_.pop_front();
            lock.unlock();
            model::running().pause("its turn without the lock", [] { return true; });
            c.run();
            lock.lock();
        }
    }

    static inline engine* latest = nullptr;
    std::mutex mutex_;
    io::context loop_;
    configuration settings_;
    std::deque<connection> connections_;
    watched_connections watched_{connections_};
    boost::intrusive::list<completion> completions_;
    drive drive_ = drive::by_waiters;
    bool flush_posted_ = false;
};

inline void connection::read() {
    for (request* const r : std::exchange(replies_, {})) r->on_reply();
}

inline void connection::flush(std::unique_lock<std::mutex>& lock) {
    if (queued_.empty() || is_being_written_) return;
    is_being_written_ = true;
    send(queued_.size());
    lock.unlock();
    model::running().pause("its way back from the write", [] { return true; });
    lock.lock();
    is_being_written_ = false;
    flush();
}

inline connection::direct_read connection::read_directly(std::unique_lock<std::mutex>& lock) {
    read_directly_ = true;
    lock.unlock();
    const auto slice = io::clock::now() + std::chrono::milliseconds{10};
    model::running().pause(
        "its connection", [this] { return !replies_.empty(); }, slice.at);
    lock.lock();
    read_directly_ = false;
    return {};
}

inline bool connection::take_data(const direct_read& /*of*/) {
    const bool came = !replies_.empty();
    read();
    await_data();
    return came;
}

inline std::function<void()> connection::event() {
    if (!awaited_ || replies_.empty()) return {};
    awaited_ = false;
    return [this] {
        const engine::turn piece{engine_};
        if (read_directly_) return;  // left to who reads it
        read();
        await_data();
    };
}

inline void connection::await_data() {
    if (!watched_) (engine_.watched().active() ? watched_ : awaited_) = true;
}

inline void connection::arrived() {
    if (read_directly_) {
        watched_ = false;
    } else {
        read();
    }
}

inline void connection::leave_watch() {
    if (std::exchange(watched_, false)) awaited_ = true;
}

}  // namespace valkeyxx::clients
