// Reads many large values into buffers of the program, as a cache for model inference does. docs/commands.md quotes it.
//
//   large_values valkey://127.0.0.1:7000
#include <atomic>
#include <cstddef>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

struct block {
    std::string key;
    std::span<char> buffer;
    std::optional<std::size_t> size;  // of the value; nullopt: the key does not exist
};

// Throws if a read fails. Even then, no buffer is in use afterwards: a future waits for its thread.
void read_blocks(vk::cluster& cluster, std::span<block> blocks, std::size_t in_flight) {
    std::atomic<std::size_t> next = 0;
    const auto read_some = [&] {
        for (std::size_t i = next++; i < blocks.size(); i = next++) {
            blocks[i].size = cluster.execute(cmd::get(blocks[i].key).into(blocks[i].buffer).apart());
        }
    };
    std::vector<std::future<void>> readers(in_flight);
    for (auto& reader : readers) reader = std::async(std::launch::async, read_some);
    for (auto& reader : readers) reader.get();
}

std::string value_of(std::size_t number) {
    std::string bytes((1 + (number % 4)) * 1'000'000, static_cast<char>('0' + number));
    return bytes;
}

void write_and_read(vk::cluster& cluster) {
    constexpr std::size_t count = 64;
    constexpr std::size_t most_bytes = 4'000'000;
    std::vector<char> memory(count * most_bytes);
    std::vector<block> blocks;
    for (std::size_t i = 0; i < count; ++i) {
        const std::string key = "block:" + std::to_string(i);
        const std::string bytes = value_of(i);
        cluster.execute(cmd::set(key, vk::borrowed{bytes}));
        blocks.push_back({.key = key, .buffer = std::span{memory}.subspan(i * most_bytes, most_bytes), .size = {}});
    }

    read_blocks(cluster, blocks, 6);  // two for each of three shards

    int right = 0;
    for (std::size_t i = 0; i < count; ++i) {
        if (std::string_view{blocks[i].buffer.data(), blocks[i].size.value_or(0)} == value_of(i)) ++right;
        cluster.execute(cmd::del(blocks[i].key));
    }
    std::cout << right << " of " << count << " blocks read\n";
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: large_values URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};
        write_and_read(cluster);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
