// A structure with a member of each type that has a stored format. A released library has written it (record_data.cpp),
// and today's reads it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/structures.hpp>

namespace valkeyxx::testing::stored_types {

enum class plan : std::uint8_t { basic, premium };
BOOST_DESCRIBE_ENUM(plan, basic, premium)

enum class priority : std::int8_t { low = -1, high = 1 };

struct profile {
    std::int64_t revision = 0;
    std::string name;
    std::int64_t smallest = 0;
    std::uint64_t largest = 0;
    float ratio = 0;
    double height = 0;
    double limit = 0;
    bool verified = false;
    std::vector<std::uint8_t> digest;
    std::vector<std::byte> picture;
    std::chrono::microseconds pause{0};
    std::chrono::sys_seconds joined;
    plan chosen = plan::basic;
    priority urgency = priority::high;
    std::optional<std::string> city;
    std::optional<int> age;

    bool operator==(const profile&) const = default;
};
BOOST_DESCRIBE_STRUCT(profile, (),
                      (revision, name, smallest, largest, ratio, height, limit, verified, digest, picture, pause,
                       joined, chosen, urgency, city, age))

inline profile ada() {
    return {.name = "Ada \"\xC3\x9C\"",
            .smallest = std::numeric_limits<std::int64_t>::min(),
            .largest = std::numeric_limits<std::uint64_t>::max(),
            .ratio = 0.1F,
            .height = 1.68,
            .limit = -std::numeric_limits<double>::infinity(),
            .verified = true,
            .digest = {0, 255},
            .picture = {std::byte{13}, std::byte{10}},
            .pause = std::chrono::microseconds{1250},
            .joined = std::chrono::sys_seconds{std::chrono::seconds{946'684'800}},
            .chosen = plan::premium,
            .urgency = priority::low,
            .city = "London",
            .age = std::nullopt};
}

}  // namespace valkeyxx::testing::stored_types

template <>
struct valkeyxx::codec<valkeyxx::testing::stored_types::plan> : enum_as_name<testing::stored_types::plan> {};
template <>
struct valkeyxx::codec<valkeyxx::testing::stored_types::priority> : enum_as_number<testing::stored_types::priority> {};
