// The limit for large values: each request is sent from one buffer, and each reply is read into one.
#include <span>
#include <string>
#include <string_view>

#include "large_value.hpp"

namespace valkeyxx::bench {
namespace {

void run_large(job& j) {
    const large_value value{j};
    raw_socket server{j.ports().front()};
    const std::string request = j.what.writes ? value.as_set() : "*2\r\n$3\r\nGET\r\n$5\r\nlarge\r\n";
    const std::string header = j.what.writes ? "+OK" : value.header();
    std::string reply(header.size() + (j.what.writes ? 0 : value.bytes.size()) + 2, '\0');
    j.repeat([&] {
        server.send_all(request);
        for (std::span<char> rest{reply}; !rest.empty();) rest = rest.subspan(server.receive(rest));
        if (!reply.starts_with(header)) j.wrong_reply(0);
        if (!j.what.writes) value.check(std::string_view{reply}.substr(header.size(), value.bytes.size()));
    });
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration large{"raw", large_scenarios, run_large};

}  // namespace
}  // namespace valkeyxx::bench
