// Does not compile: the result would refer to a reply that is gone when the caller gets it.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this code, and the compiler would warn of that
#include <valkeyxx/valkeyxx.hpp>

void view_of_reply(valkeyxx::client& c) {
    c.execute<std::unordered_map<std::string_view, int>>("HGETALL", "k");
}
// NOLINTEND(misc-use-internal-linkage)
