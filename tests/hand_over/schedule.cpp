#include "schedule.hpp"

#include <sched.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <utility>

#include "io/mutex.hpp"

namespace valkeyxx::model {
namespace {

schedule* the_running = nullptr;
thread_local std::size_t here = 0;
constexpr auto nobody = std::numeric_limits<std::size_t>::max();

}  // namespace

schedule& running() {
    return *the_running;
}

void set_running(schedule* s) {
    the_running = s;
}

schedule::schedule(int preemptions, int sample) : most_{preemptions}, sample_{sample} {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(::sched_getcpu(), &one);
    static_cast<void>(::sched_setaffinity(0, sizeof one, &one));  // else it is slow, and as good
}

bool schedule::next() {
    if (sample_ != 0) {
        if (runs_ == sample_) return false;
    } else if (runs_ != 0) {
        while (!choices_.empty() && choices_.back().taken + 1 == choices_.back().of) choices_.pop_back();
        if (choices_.empty()) return false;
        ++choices_.back().taken;
    }
    ++runs_;
    now_ = 0;
    made_ = 0;
    preemptions_ = 0;
    members_.clear();
    current_ = nobody;
    return true;
}

void schedule::add(std::string name, std::function<void()> body) {
    const std::lock_guard lock{mutex_};
    const std::size_t index = members_.size();
    members_.push_back(std::make_unique<member>());
    member& m = *members_.back();
    m.name = std::move(name);
    m.thread = std::thread{[this, index, body = std::move(body)] {
        here = index;
        {
            std::unique_lock first{mutex_};
            members_[index]->turn.wait(first, [&] { return current_ == index; });
        }
        body();
        const std::lock_guard last{mutex_};
        members_[index]->over = true;
        hand_on(index);
    }};
}

void schedule::go() {
    std::unique_lock lock{mutex_};
    hand_on(nobody);
    end_.wait(lock, [this] { return std::all_of(members_.begin(), members_.end(), [](auto& m) { return m->over; }); });
    lock.unlock();
    for (auto& m : members_) m->thread.join();
}

bool schedule::pause(const char* what, const std::function<bool()>& ready, time until) {
    std::unique_lock lock{mutex_};
    const std::size_t me = here;
    member& m = *members_[me];
    m.waits_for = what;
    m.ready = ready;
    m.until = until;
    hand_on(me);
    m.turn.wait(lock, [&] { return current_ == me; });
    return ready();
}

std::vector<std::size_t> schedule::able() const {
    std::vector<std::size_t> all;
    for (std::size_t i = 0; i < members_.size(); ++i) {
        const member& m = *members_[i];
        if (!m.over && (m.until <= now_ || m.ready())) all.push_back(i);
    }
    return all;
}

// Chooses who goes on; requires the mutex.
void schedule::hand_on(std::size_t from) {
    auto candidates = able();
    if (candidates.empty()) {
        time next = never;
        bool all_over = true;
        for (const auto& m : members_) {
            if (m->over) continue;
            all_over = false;
            next = std::min(next, m->until);
        }
        if (all_over) {
            end_.notify_one();
            return;
        }
        if (next == never) fail("nobody can go on");
        now_ = next;
        candidates = able();
    }
    const auto self = std::find(candidates.begin(), candidates.end(), from);
    const bool could_go_on = self != candidates.end();
    if (could_go_on) std::rotate(candidates.begin(), self, self + 1);
    if (could_go_on && preemptions_ == most_) candidates.resize(1);
    current_ = candidates[choose(candidates)];
    if (could_go_on && current_ != from) ++preemptions_;
    members_[current_]->turn.notify_one();
}

std::size_t schedule::choose(const std::vector<std::size_t>& able) {
    if (able.size() == 1) return 0;
    if (sample_ != 0) return dice_() % able.size();
    if (made_ == choices_.size()) choices_.push_back({.taken = 0, .of = able.size()});
    return choices_[made_++].taken;
}

void schedule::fail(const std::string& why) const {
    std::cerr << "run " << runs_ << ": " << why << '\n';
    for (const auto& m : members_) {
        std::cerr << "  " << m->name << ": " << (m->over ? "over" : m->waits_for) << '\n';
    }
    std::_Exit(1);
}

}  // namespace valkeyxx::model

// In the place of src/io/mutex.cpp: only one thread runs at a time.
void valkeyxx::io::wait_for_mutex(std::mutex& m) noexcept {
    m.lock();
}
