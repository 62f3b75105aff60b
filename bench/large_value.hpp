// The keys and values of the scenarios with large values.
#pragma once

#include <atomic>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "raw_socket.hpp"
#include "registry.hpp"

namespace valkeyxx::bench {

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): views of literals do not throw
const std::initializer_list<std::string_view> large_scenarios{"large_get64k", "large_get1m", "large_get8m",
                                                              "large_get64m", "large_set8m", "large_set64m"};

struct large_value {
    /// Stores it at its server.
    explicit large_value(const job& j) : large_value{j, "large", j.what.large_size} {}
    large_value(const job& j, std::string name, std::size_t size)
        : key{std::move(name)}, bytes(size, '\0'), node{j.what.cluster ? owner_of(slot_of(key)) : 0} {
        for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<char>('a' + ((size + i) % 23));
        raw_socket server{j.ports()[node]};
        server.send_all(as_set());
        if (server.ask("PING", "+PONG\r\n") != "+OK\r\n+PONG\r\n") die("the server refused the large value");
    }

    static std::string header_of(std::string_view text) { return "$" + std::to_string(text.size()) + "\r\n"; }
    [[nodiscard]] std::string header() const { return header_of(bytes); }
    [[nodiscard]] std::string as_get() const { return "*2\r\n$3\r\nGET\r\n" + header_of(key) + key + "\r\n"; }
    [[nodiscard]] std::string as_set() const {
        return "*3\r\n$3\r\nSET\r\n" + header_of(key) + key + "\r\n" + header() + bytes + "\r\n";
    }

    /// Compares only its size and both ends: to read all of it would hide much of the differences between clients.
    void check(std::string_view got) const {
        const std::string_view all{bytes};
        if (got.size() != all.size() || !got.starts_with(all.substr(0, 64)) ||
            !got.ends_with(all.substr(all.size() - 64)))
            die("the large value is wrong");
    }

    std::string key;
    std::string bytes;
    std::size_t node;  ///< index in job::ports()
};

/// One of many values that are read at once, with the caller's buffer for it.
struct large_block {
    /// Prepares the buffer for the next read, too.
    void check(std::size_t size) {
        value.check({buffer.data(), size});
        buffer.front() = buffer.back() = '\0';
    }

    large_value value;
    std::string buffer = std::string(value.bytes.size(), '\0');
};

/// Stores them. Their sizes are spread evenly from 0.4 to 1.6 of the scenario's, and are not in order.
inline std::vector<large_block> large_blocks(const job& j) {
    const std::size_t count = j.what.width;
    const std::size_t least = j.what.large_size * 2 / 5;
    std::vector<large_block> all;
    all.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t size = least + (3 * least * (i * 37 % count) / (count - 1));
        all.push_back({.value = {j, "block:" + std::to_string(i), size}});
    }
    return all;
}

/// Threads. A server copies each value that it is asked for, and is slower if it has to keep many of those copies.
constexpr std::size_t large_readers = 2 * cluster_nodes;

/// Reads all blocks as examples/large_values.cpp does.
/// @param read  gets the number of its thread and a block, and returns the size of the value
template <class Read>
void read_by_threads(std::vector<large_block>& blocks, Read read) {
    std::atomic<std::size_t> next = 0;
    std::vector<std::jthread> threads;
    threads.reserve(large_readers);
    for (std::size_t thread = 0; thread < large_readers; ++thread) {
        threads.emplace_back([&, thread] {
            for (std::size_t i = next++; i < blocks.size(); i = next++) blocks[i].check(read(thread, blocks[i]));
        });
    }
}

}  // namespace valkeyxx::bench
