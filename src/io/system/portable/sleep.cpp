// sleep() and wake() with the standard library: each sleeping thread is in a list, which the address of its word
// selects.
#include <algorithm>
#include <array>
#include <condition_variable>
#include <memory>
#include <mutex>

#include <boost/intrusive/list.hpp>

#include "base/immortal.hpp"
#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

// On the stack of its thread.
struct sleeper : boost::intrusive::list_base_hook<> {
    const void* word = nullptr;
    std::uint32_t bits = 0;
    std::condition_variable woken;
};

struct sleeper_list {
    std::mutex mutex;
    boost::intrusive::list<sleeper> all;
};

constexpr std::size_t list_count = 61;  // a prime, since the stacks of threads are a power of two apart

struct sleeper_table {
    // A forked child has none of the threads that are in the lists, or that have locked one.
    sleeper_table() {
        on_fork(nullptr, nullptr, [] { std::construct_at(&the().lists); });
    }
    static sleeper_table& the() {
        static const base::immortal<sleeper_table*> table{
            new sleeper_table};  // threads may sleep until the process ends
        return **table;
    }

    std::array<sleeper_list, list_count> lists;
};

// Made before the program has threads, so that no fork() interrupts it.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): a program without 4 KiB cannot start anyway
[[maybe_unused]] const sleeper_table& early_table = sleeper_table::the();

sleeper_list& list_of(const void* word) noexcept {
    return sleeper_table::the().lists[reinterpret_cast<std::uintptr_t>(word) % list_count];
}

}  // namespace

std::uint32_t number_of_thread() noexcept {
    static std::atomic<std::uint32_t> threads{0};
    thread_local const std::uint32_t mine = threads.fetch_add(1, std::memory_order_relaxed);
    return mine;
}

bool sleep(const std::atomic<std::uint32_t>& word, std::uint32_t expected, std::uint32_t bits,
           const std::chrono::steady_clock::time_point* deadline) noexcept {
    sleeper_list& list = list_of(&word);
    sleeper me;
    me.word = &word;
    me.bits = bits;
    std::unique_lock lock{list.mutex};
    // Who changes the word locks the mutex afterwards. So either this sees the change, or wake() sees this thread.
    if (word.load(std::memory_order_relaxed) != expected) return true;
    list.all.push_back(me);
    if (deadline == nullptr) {
        me.woken.wait(lock);  // NOLINT(bugprone-spuriously-wake-up-functions): the caller checks
    } else {
        // Some standard libraries convert the deadline to the system's clock, where a distant one would overflow.
        const auto until = std::min(*deadline, std::chrono::steady_clock::now() + std::chrono::hours{1});
        me.woken.wait_until(lock, until);  // NOLINT(bugprone-spuriously-wake-up-functions)
    }
    list.all.erase(list.all.iterator_to(me));
    return deadline == nullptr || std::chrono::steady_clock::now() < *deadline;
}

void wake(const void* word, std::uint32_t bits) noexcept {
    sleeper_list& list = list_of(word);
    const std::lock_guard lock{list.mutex};
    for (sleeper& each : list.all) {
        if (each.word == word && (each.bits & bits) != 0) each.woken.notify_one();
    }
}

bool try_lock_for(std::mutex& m, std::chrono::milliseconds /*time*/) noexcept {
    m.lock();
    return true;
}

}  // namespace valkeyxx::io::system
