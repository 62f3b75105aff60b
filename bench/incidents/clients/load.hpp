// The load of the C++ clients in the benchmark of incidents. ../programs.py describes the arguments and the output.
#pragma once

#include <array>
#include <chrono>
#include <cstdio>
#include <exception>
#include <optional>
#include <sstream>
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

struct arguments {
    std::string name;                    ///< part of each key
    std::string mode;                    ///< cluster, sentinel or single
    std::vector<std::string> addresses;  ///< HOST:PORT
};

/// Prints the usage and returns nullopt if they are wrong.
inline std::optional<arguments> read_arguments(const std::vector<std::string>& words) {
    if (words.size() != 3 || (words[1] != "cluster" && words[1] != "sentinel" && words[1] != "single")) {
        static_cast<void>(std::fputs("arguments: --describe, or NAME cluster|sentinel|single HOST:PORT,...\n", stderr));
        return std::nullopt;
    }
    arguments read{.name = words[0], .mode = words[1], .addresses = {}};
    std::istringstream list{words[2]};
    for (std::string address; std::getline(list, address, ',');) read.addresses.push_back(address);
    return read;
}

inline void say(const std::string& line) {
    static_cast<void>(std::fputs((line + '\n').c_str(), stdout));
    static_cast<void>(std::fflush(stdout));
}

inline std::string now() {
    return std::to_string(std::chrono::duration<double>{std::chrono::steady_clock::now().time_since_epoch()}.count());
}

inline void received(const std::string& on, const std::string& payload) {
    say("message " + on + ' ' + payload + ' ' + now());
}

/// Runs `action`, which returns false for a stale reply, prints the outcome, and keeps the pace. True: it was "ok".
template <class Action>
bool call(const std::string& kind, std::size_t shard, int number, Action action) {
    const auto next = std::chrono::steady_clock::now() + pace;
    const std::string start = now();
    std::string outcome;
    try {
        outcome = action() ? "ok" : "stale";
    } catch (const std::exception& failure) {
        const std::string_view text = failure.what();
        outcome = "error " + std::string{text.substr(0, text.find('\n'))};
    }
    say(kind + ' ' + std::to_string(shard) + ' ' + std::to_string(number) + ' ' + start + ' ' + now() + ' ' + outcome);
    std::this_thread::sleep_until(next);  // the pace of the load
    return outcome == "ok";
}

/// Runs the six callers until the program is killed. The functions throw if a call fails.
/// @param push  RPUSH of (key, value)
/// @param set   SET of (key, value)
/// @param get   GET of (key); it returns a std::optional<std::string>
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

}  // namespace valkeyxx::bench::incidents
