// Large values: as strings, and in the memory of the caller.
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/borrowed.hpp>
#include <valkeyxx/cluster.hpp>

#include "large_value.hpp"
#include "own_client.hpp"

namespace valkeyxx::bench {
namespace {

void run_with_strings(job& j) {
    const large_value large{j};
    cluster client{settings(j)};
    j.repeat([&] {
        if (!j.what.writes) {
            large.check(client.execute(commands::get(large.key)).value_or(""));
        } else if (!client.execute(commands::set(large.key, large.bytes))) {
            j.wrong_reply(0);
        }
    });
}

void run_with_buffer(job& j) {
    const large_value large{j};
    cluster client{settings(j)};
    std::string buffer(j.what.writes ? 0 : large.bytes.size(), '\0');
    j.repeat([&] {
        if (!j.what.writes) {
            buffer.front() = buffer.back() = '\0';
            large.check({buffer.data(), client.execute(commands::get(large.key).into(buffer)).value_or(0)});
        } else if (!client.execute(commands::set(large.key, borrowed{large.bytes}))) {
            j.wrong_reply(0);
        }
    });
}

auto get_into(large_block& block) {
    return commands::get(block.value.key).into(block.buffer);
}

void run_many_by_threads(job& j) {
    auto blocks = large_blocks(j);
    cluster client{settings(j)};
    j.repeat([&] {
        read_by_threads(blocks, [&](std::size_t /*thread*/, large_block& block) {
            return client.execute(get_into(block).apart()).value_or(0);
        });
    });
}

void run_many_in_pipeline(job& j) {
    auto blocks = large_blocks(j);
    cluster client{settings(j)};
    j.repeat([&] {
        pipeline reads;
        std::vector<decltype(reads.add(get_into(blocks.front())))> sizes;
        sizes.reserve(blocks.size());
        for (large_block& block : blocks) sizes.push_back(reads.add(get_into(block)));
        const pipeline_result done = client.execute(reads);
        for (std::size_t i = 0; i < blocks.size(); ++i) blocks[i].check(done[sizes[i]].value().value_or(0));
    });
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_strings{"valkeyxx", large_scenarios, run_with_strings};
const registration with_buffer{"valkeyxx+buffer", large_scenarios, run_with_buffer};
const registration many_by_threads{"valkeyxx", {"large_many"}, run_many_by_threads};
const registration many_in_pipeline{"valkeyxx+pipeline", {"large_many"}, run_many_in_pipeline};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
