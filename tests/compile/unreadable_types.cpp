// Replies that cannot be read as these types. The compiler has to say for each what to write or include.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this code, and the compiler would warn of that
#include <chrono>
#include <string>
#include <vector>

#include <valkeyxx/aggregates.hpp>
#include <valkeyxx/structures.hpp>

using namespace valkeyxx;

struct plain {
    std::string name;
};

struct named {
    std::vector<int> numbers;
};
BOOST_DESCRIBE_STRUCT(named, (), (numbers))

auto no_codec = decode<std::chrono::sys_days>({});
auto names_by_position = commands::hgetall("k").as<plain>();
auto values_by_name = commands::hmget("k", "numbers").as<named>();
auto member_without_codec = write_hash("k", named{});
// NOLINTEND(misc-use-internal-linkage)
