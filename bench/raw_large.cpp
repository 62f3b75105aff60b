// The limit for large values: each request is sent from one buffer, and each reply is read into one.
#include <array>
#include <deque>
#include <span>
#include <string>
#include <string_view>

#include "large_value.hpp"

namespace valkeyxx::bench {
namespace {

void receive_all(raw_socket& server, std::span<char> rest) {
    while (!rest.empty()) rest = rest.subspan(server.receive(rest));
}

void run_large(job& j) {
    const large_value value{j};
    raw_socket server{j.ports().front()};
    const std::string request = j.what.writes ? value.as_set() : value.as_get();
    const std::string header = j.what.writes ? "+OK" : value.header();
    std::string reply(header.size() + (j.what.writes ? 0 : value.bytes.size()) + 2, '\0');
    j.repeat([&] {
        server.send_all(request);
        receive_all(server, reply);
        if (!reply.starts_with(header)) j.wrong_reply(0);
        if (!j.what.writes) value.check(std::string_view{reply}.substr(header.size(), value.bytes.size()));
    });
}

void run_many(job& j) {
    auto blocks = large_blocks(j);
    std::array<std::deque<raw_socket>, large_readers> of_thread;
    for (auto& servers : of_thread) servers = connect_all(j.ports());
    j.repeat([&] {
        read_by_threads(blocks, [&](std::size_t thread, large_block& block) {
            raw_socket& server = of_thread[thread][block.value.node];
            const auto expect = [&](const std::string& text) {
                std::string got(text.size(), '\0');
                receive_all(server, got);
                if (got != text) j.wrong_reply(0);
            };
            server.send_all(block.value.as_get());
            expect(block.value.header());
            receive_all(server, block.buffer);
            expect("\r\n");
            return block.buffer.size();
        });
    });
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration large{"raw", large_scenarios, run_large};
const registration many_large{"raw", {"large_many"}, run_many};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
