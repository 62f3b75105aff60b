// Large values: as strings, and in the memory of the caller.
#include <string>
#include <string_view>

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
            large.check(client.execute(commands::get(large_value::key)).value_or(""));
        } else if (!client.execute(commands::set(large_value::key, large.bytes))) {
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
            large.check({buffer.data(), client.execute(commands::get(large_value::key).into(buffer)).value_or(0)});
        } else if (!client.execute(commands::set(large_value::key, borrowed{large.bytes}))) {
            j.wrong_reply(0);
        }
    });
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_strings{"valkeyxx", large_scenarios, run_with_strings};
const registration with_buffer{"valkeyxx+buffer", large_scenarios, run_with_buffer};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
