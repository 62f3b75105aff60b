// Replies that cannot be read as these types. The compiler has to say for each what to write or include.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this code, and the compiler would warn of that
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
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

struct reading {
    std::string name;
    double number;
};

template <>
struct valkeyxx::reply_to<std::vector<std::byte>> {
    static result<std::vector<std::byte>> from(reply_view v);
};

template <std::same_as<std::uint8_t> Octet>
struct valkeyxx::reply_to<std::vector<Octet>> {
    static result<std::vector<Octet>> from(reply_view v);
};

auto no_codec = decode<std::chrono::sys_days>({});
auto names_by_position = commands::hgetall("k").as<plain>();
auto values_by_name = commands::hmget("k", "numbers").as<named>();
auto name_and_value_by_position = commands::hgetall("k").as<reading>();
auto bytes_of_a_reply = decode<std::vector<std::byte>>({});
auto stored_bytes = from_stored<std::vector<std::uint8_t>>("");
auto member_without_codec = write_hash("k", named{});
// NOLINTEND(misc-use-internal-linkage)
