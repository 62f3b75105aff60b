// Guesses that cannot compile. For each line, the compiler has to show the words behind it; check_messages.py compares.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this code, and the compiler would warn of that
#include <unistd.h>

#include <valkeyxx/valkeyxx.hpp>

using namespace valkeyxx;
using namespace valkeyxx::commands;

void guess(client& c, std::chrono::seconds time) {
    subscriber feed{c};                        // shows: write c.subscriber()
    client other{"127.0.0.1", 6379};           // shows: write "valkey://host:port"
    client third{{"127.0.0.1", 6379}};         // shows: write "valkey://host:port"
    cluster nodes{{"one:7000", "two:7000"}};   // shows: write "valkey://host:port"
    c.execute({"GET", "k"});                   // shows: execute("GET", "user:1")
    c.execute(unlink("k"));                    // shows: write commands::unlink("k")
    c.execute(rename("a", "b"));               // shows: write commands::rename("a", "b")
    c.execute(strlen("k"));                    // shows: write commands::strlen("k")
    c.execute(eval("s", "1", "k", "a"));       // shows: without their number
    c.execute(hexpire("k", time, "f", true));  // shows: argument{on}
    c.execute(eval("s", 1, "k", "a"));         // shows: without their number
    c.execute(hset("h", "initial", 'a'));      // shows: std::string_view{&c, 1}
    c.execute(set("k", "v", 10));              // shows: with its unit: 10s
    c.execute(expire("k", 10));                // shows: with its unit: 10s
    c.execute(zadd("z", 42, 1.5));             // shows: write the member as text
    c.execute(zincrby("z", 42, 1));            // shows: write the member as text
    c.execute(xtrim("s", 1000));               // shows: {.max_length = 1000}
    c.execute(geoadd("g", 13.4, 38.1, "p"));   // shows: write geoadd(key, {{member, place}})
}
// NOLINTEND(misc-use-internal-linkage)
