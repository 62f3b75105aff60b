// The limit of exactly-once writes with scattered keys: the smallest script that checks a record, writes and stores the
// reply. Each node gets its part of a batch and one WAIT, and then all replies are read.
#include <cstdint>
#include <format>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "increments.hpp"
#include "raw_socket.hpp"
#include "registry.hpp"

namespace valkeyxx::bench {
namespace {

constexpr std::string_view smallest_script =
    "local record = redis.call('GET', KEYS[2]) "
    "if record and string.sub(record, 1, 16) == ARGV[1] then return (cmsgpack.unpack(string.sub(record, 17))) end "
    "local reply = redis.call('INCR', KEYS[1]) "
    "redis.call('SET', KEYS[2], ARGV[1] .. cmsgpack.pack(reply), 'PX', '600000') "
    "return reply";
constexpr std::size_t number_size = 16;

// Returns its digest.
std::string load_script(raw_socket& node) {
    node.send_all(
        std::format("*3\r\n$6\r\nSCRIPT\r\n$4\r\nLOAD\r\n${}\r\n{}\r\n", smallest_script.size(), smallest_script));
    const std::string replies = node.ask("PING", "+PONG\r\n");
    if (!replies.starts_with("$40\r\n")) die("the script was not loaded: " + replies);
    return replies.substr(5, 40);
}

struct script_call {
    std::string start;  // up to its last argument, the number
    std::size_t node;
};

// Each reply is a line with an integer, which is positive for a counter and for a WAIT that has found the replica.
void read_positive_integers(raw_socket& node, std::size_t count, std::string& room) {
    std::size_t size = 0;
    for (std::size_t at = 0; count != 0;) {
        size += node.receive(std::span{room}.subspan(size));
        const std::string_view all{room.data(), size};
        for (std::size_t end = 0; (end = all.find('\n', at)) != std::string_view::npos; at = end + 1, --count) {
            if (all[at] != ':' || all[at + 1] < '1') die("wrong reply: " + std::string{all.substr(at, end - at)});
        }
    }
}

void run_smallest_script(job& j) {
    const increments load{j};
    auto nodes = connect_all(j.ports());
    std::string digest;
    for (raw_socket& node : nodes) digest = load_script(node);
    std::vector<script_call> calls;
    for (std::uint32_t index = 0; index < key_count; ++index) {
        const std::string_view key = load.key(index);
        const std::string record = std::format("bench:smallest:once:{{{}}}", key);
        calls.push_back({std::format("*6\r\n$7\r\nEVALSHA\r\n$40\r\n{}\r\n$1\r\n2\r\n${}\r\n{}\r\n${}\r\n{}\r\n${}\r\n",
                                     digest, key.size(), key, record.size(), record, number_size),
                         j.what.cluster ? owner_of(slot_of(key)) : 0});
    }
    // Records of an earlier run must not have the numbers of this one.
    const std::string run = nodes.front().ask("CLIENT ID", "\r\n");
    std::string number = std::format("{:06}{:010}\r\n", std::stoull(run.substr(1)) % 1'000'000, 0);
    std::vector<std::string> batches(nodes.size());
    std::vector<std::size_t> counts(nodes.size());
    std::string room(32 * (j.what.width + 1), '\0');

    j.repeat([&] {
        for (std::size_t i = 0; i < j.what.width; ++i) {
            for (std::size_t digit = number_size - 1; ++number[digit] > '9'; --digit) number[digit] = '0';
            const script_call& call = calls[j.pick()];
            batches[call.node].append(call.start).append(number);
            ++counts[call.node];
        }
        for (std::size_t at = 0; at < nodes.size(); ++at) {
            if (counts[at] != 0) nodes[at].send_all(batches[at].append("WAIT 1 60000\r\n"));
            batches[at].clear();
        }
        for (std::size_t at = 0; at < nodes.size(); ++at) {
            if (counts[at] != 0) read_positive_integers(nodes[at], std::exchange(counts[at], 0) + 1, room);
        }
    });
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration smallest_script_scenarios{
    "raw+script+wait", {"incr1", "incr32", "incr256", "incr32_shards", "incr256_shards"}, run_smallest_script};

}  // namespace
}  // namespace valkeyxx::bench
