// The same hash of eight fields, read into a map and into a structure.
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/structures.hpp>

#include "own_client.hpp"

namespace valkeyxx::bench {
namespace {

struct customer {
    std::string name;
    std::string mail;
    std::optional<std::string> city;
    bool verified = false;
    int born = 0;
    double balance = 0;
    std::chrono::system_clock::time_point joined;
    std::int64_t revision = 0;
};
BOOST_DESCRIBE_STRUCT(customer, (), (name, mail, city, verified, born, balance, joined, revision))

template <class Read>
void read_customer(job& j, Read is_read) {
    cluster client{settings(j)};
    const customer ada{
        .name = "Ada Lovelace",
        .mail = "ada.lovelace@example.com",
        .city = "London",
        .verified = true,
        .born = 1815,
        .balance = 1024.75,
        .joined = std::chrono::system_clock::time_point{std::chrono::microseconds{1'700'000'000'123'456}},
        .revision = 12};
    client.execute(write_hash("customer", ada));
    j.clock.start();
    while (j.clock.running()) {
        if (!is_read(client)) j.wrong_reply(0);
        j.clock.completed(1);
    }
    j.clock.stop();
}

void run_map(job& j) {
    read_customer(j, [](cluster& client) { return client.execute(commands::hgetall("customer")).size() == 8; });
}

void run_structure(job& j) {
    read_customer(j, [](cluster& client) { return client.execute(read_hash<customer>("customer")).has_value(); });
}

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const registration into_map{"valkeyxx", {"hash8_map"}, run_map};
const registration into_structure{"valkeyxx", {"hash8_struct"}, run_structure};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
