// The load of the C++ clients in the benchmark of incidents. ../programs.py describes the arguments and the output.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <exception>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace valkeyxx::bench::incidents {

inline constexpr std::array<const char*, 3> tags{"{b}", "{c}", "{a}"};  // one for each shard
inline constexpr const char* channel = "news";
inline constexpr const char* shard_channel = "{b}news";
inline constexpr const char* service = "main";
inline constexpr std::chrono::milliseconds pace{60};
inline constexpr int workers = 6;
inline constexpr std::chrono::milliseconds arrival{10};        // between the requests for the pool
inline constexpr std::chrono::milliseconds longest_wait{500};  // of a request for a worker

using std::chrono::steady_clock;

struct arguments {
    std::string name;                    ///< part of each key
    std::string mode;                    ///< cluster, sentinel or single
    std::vector<std::string> addresses;  ///< HOST:PORT
    bool has_pool = false;
};

/// Prints the usage and returns nullopt if they are wrong.
inline std::optional<arguments> read_arguments(const std::vector<std::string>& words) {
    const bool has_pool = words.size() == 4 && words[3] == "pool";
    if ((words.size() != 3 && !has_pool) || (words[1] != "cluster" && words[1] != "sentinel" && words[1] != "single")) {
        static_cast<void>(
            std::fputs("arguments: --describe, or NAME cluster|sentinel|single HOST:PORT,... [pool]\n", stderr));
        return std::nullopt;
    }
    arguments read{.name = words[0], .mode = words[1], .addresses = {}, .has_pool = has_pool};
    std::istringstream list{words[2]};
    for (std::string address; std::getline(list, address, ',');) read.addresses.push_back(address);
    return read;
}

inline void say(const std::string& line) {
    static_cast<void>(std::fputs((line + '\n').c_str(), stdout));
    static_cast<void>(std::fflush(stdout));
}

inline std::string text_of(steady_clock::time_point time) {
    return std::to_string(std::chrono::duration<double>{time.time_since_epoch()}.count());
}

inline void received(const std::string& on, const std::string& payload) {
    say("message " + on + ' ' + payload + ' ' + text_of(steady_clock::now()));
}

/// Runs `action`, which returns false for a stale reply, and prints the outcome. True: it was "ok".
template <class Action>
bool record(const std::string& kind, std::size_t shard, int number, steady_clock::time_point start, Action action) {
    std::string outcome;
    try {
        outcome = action() ? "ok" : "stale";
    } catch (const std::exception& failure) {
        const std::string_view text = failure.what();
        outcome = "error " + std::string{text.substr(0, text.find('\n'))};
    }
    say(kind + ' ' + std::to_string(shard) + ' ' + std::to_string(number) + ' ' + text_of(start) + ' ' +
        text_of(steady_clock::now()) + ' ' + outcome);
    return outcome == "ok";
}

/// Like record(), and keeps the pace of a caller.
template <class Action>
bool call(const std::string& kind, std::size_t shard, int number, Action action) {
    const auto start = steady_clock::now();
    const bool is_ok = record(kind, shard, number, start, action);
    std::this_thread::sleep_until(start + pace);
    return is_ok;
}

/// The number of a request gives the time of its arrival, so a counter is the whole queue.
template <class Push, class Set>
void run_pool(const std::string& name, Push push, Set set) {
    const auto origin = steady_clock::now();
    std::atomic<int> next{0};
    const auto work = [&] {
        for (;;) {
            const int n = next++;
            const auto start = origin + n * arrival;
            const std::size_t shard = static_cast<std::size_t>(n) % tags.size();
            const bool is_push = n % 2 == 0;
            std::this_thread::sleep_until(start);
            record(is_push ? "push" : "set", shard, n, start, [&] {
                if (steady_clock::now() > start + longest_wait) throw std::runtime_error{"no worker was free"};
                if (is_push) {
                    push(tags.at(shard) + name + ":list", std::to_string(n));
                } else {
                    set(tags.at(shard) + name + ":value", std::to_string(n));
                }
                return true;
            });
        }
    };
    std::array<std::jthread, workers> pool;
    for (std::jthread& worker : pool) worker = std::jthread{work};
}

template <class Push, class Set, class Get>
void run_callers(const std::string& name, Push push, Set set, Get get) {
    std::vector<std::jthread> callers;
    for (std::size_t shard = 0; shard < tags.size(); ++shard) {
        callers.emplace_back([=, list = tags.at(shard) + name + ":list"] {
            for (int n = 0;; ++n) {
                call("push", shard, n, [&] {
                    push(list, std::to_string(n));
                    return true;
                });
            }
        });
        std::this_thread::sleep_for(pace / 6);  // spreads the load over each period
        callers.emplace_back([=, key = tags.at(shard) + name + ":value"] {
            for (int n = 0;; ++n) {
                const std::string value = std::to_string(n);
                const bool is_written = call("set", shard, n, [&] {
                    set(key, value);
                    return true;
                });
                call("get", shard, n, [&] { return get(key) == value || !is_written; });
            }
        });
        std::this_thread::sleep_for(pace / 6);  // spreads the load over each period
    }
}

/// Runs the pool or the six callers until the program is killed. The functions throw if a call fails.
/// @param push  RPUSH of (key, value)
/// @param set   SET of (key, value)
/// @param get   GET of (key); it returns a std::optional<std::string>
template <class Push, class Set, class Get>
void run_load(const arguments& given, Push push, Set set, Get get) {
    if (given.has_pool) {
        run_pool(given.name, push, set);
    } else {
        run_callers(given.name, push, set, get);
    }
}

}  // namespace valkeyxx::bench::incidents
