#include "cli/top/poller.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "cli/common/file_limit.hpp"
#include "cli/top/probe.hpp"

namespace valkeyxx::cli::top {

class poller::worker {
  public:
    worker(const poller& owner, const endpoint& address, role is)
        : owner_{owner},
          probe_{owner.settings_, address, is == role::sentinel, !owner.keeps_pinging_},
          thread_{[this] { run(); }} {}
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;
    ~worker() {
        change([this] { ended_ = true; });
        probe_.close();
        thread_.join();
    }

    void ask(moment at) {
        change([&] { due_ = at; });
    }

    std::optional<reading> take() {
        const std::lock_guard lock{mutex_};
        return std::exchange(reading_, std::nullopt);
    }

    ping_tally round_trips(bool start_again) {
        const std::lock_guard lock{mutex_};
        return start_again ? std::exchange(pings_, {}) : pings_;
    }

  private:
    void change(const std::function<void()>& how) {
        const std::lock_guard lock{mutex_};
        how();
        changed_.notify_one();
    }

    // A reading and a PING take turns, so that neither is left out if the node is slow.
    void run() {
        constexpr std::chrono::milliseconds between_pings{10};  // as in valkey-cli
        std::unique_lock lock{mutex_};
        while (!ended_) {
            if (due_ && *due_ <= moment::clock::now()) {
                due_.reset();
                lock.unlock();
                reading found = probe_.read();
                lock.lock();
                reading_ = std::move(found);
                owner_.on_reading_();
            }
            if (owner_.keeps_pinging_) {
                lock.unlock();
                const round_trip trip = probe_.ping();
                lock.lock();
                if (!trip.is_answered()) ++pings_.failed;
                // A stall counts with the time that was waited, but a refused connection is no fast answer.
                if (trip.is_answered() || trip.took >= owner_.settings_.command_timeout / 2) pings_.add(trip.took);
                changed_.wait_for(lock, trip.is_answered() ? between_pings : 10 * between_pings,
                                  [this] { return ended_; });
            } else {
                changed_.wait(lock, [this] { return due_ || ended_; });
                changed_.wait_until(lock, due_.value_or(moment{}), [this] { return ended_; });
            }
        }
    }

    const poller& owner_;
    probe probe_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::optional<moment> due_ = moment::clock::now();  // of the next reading
    bool ended_ = false;
    std::optional<reading> reading_;
    ping_tally pings_;
    std::thread thread_;  // last: it uses the others
};

poller::poller(config settings, bool keeps_pinging, std::function<void()> on_reading)
    : settings_{std::move(settings)}, keeps_pinging_{keeps_pinging}, on_reading_{std::move(on_reading)} {
    raise_file_limit();
}

poller::~poller() = default;

std::vector<reading> poller::follow(const std::map<endpoint, role>& addresses) {
    const auto is_dropped = [&](const auto& one) { return !addresses.contains(one.first); };
    std::erase_if(workers_, is_dropped);
    std::erase_if(asked_, is_dropped);
    std::vector<reading> refusals;
    for (const auto& [address, is] : addresses) {
        if (workers_.contains(address)) continue;
        try {
            workers_.emplace(address, std::make_unique<worker>(*this, address, is));
            asked_[address] = moment::clock::now();
        } catch (const std::exception& refused) {  // an invalid address, or no more threads or descriptors
            refusals.push_back({.address = address, .state = condition::down, .reason = refused.what()});
        }
    }
    return refusals;
}

void poller::ask_all(const std::map<endpoint, moment::duration>& delays) {
    const moment now = moment::clock::now();
    for (const auto& [address, one] : workers_) {
        const moment at = delays.contains(address) ? now + delays.at(address) : now;
        if (asked_.try_emplace(address, at).second) one->ask(at);
    }
}

std::vector<reading> poller::take_readings() {
    std::vector<reading> all;
    for (const auto& [address, one] : workers_) {
        if (auto found = one->take()) all.push_back(*std::move(found));
    }
    for (const reading& one : all) asked_.erase(one.address);
    return all;
}

std::set<endpoint> poller::owing(moment asked_by) const {
    std::set<endpoint> all;
    for (const auto& [address, at] : asked_) {
        if (at <= asked_by) all.insert(address);
    }
    return all;
}

std::map<endpoint, ping_tally> poller::round_trips(bool start_again) {
    std::map<endpoint, ping_tally> all;
    for (const auto& [address, one] : workers_) all.emplace(address, one->round_trips(start_again));
    return all;
}

}  // namespace valkeyxx::cli::top
