// Types of a user, for the tests of codecs and structures.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/structures.hpp>

namespace valkeyxx::testing::samples {

enum class plan : std::uint8_t { basic, premium };
BOOST_DESCRIBE_ENUM(plan, basic, premium)

enum class priority : std::int8_t { low = -1, high = 1 };

/// Its codec has to be used, although it converts to text.
struct label {
    std::string text;

    operator std::string_view() const noexcept { return text; }
    bool operator==(const label&) const = default;
};

struct versioned {
    std::int64_t revision = 0;

    bool operator==(const versioned&) const = default;
};
BOOST_DESCRIBE_STRUCT(versioned, (), (revision))

struct account : versioned {
    std::string name = "Ada";
    int balance = 0;
    std::optional<std::string> city = "London";
    std::chrono::seconds timeout{30};

    bool operator==(const account&) const = default;
};
BOOST_DESCRIBE_STRUCT(account, (versioned), (name, balance, city, timeout))

}  // namespace valkeyxx::testing::samples

namespace valkeyxx {

template <>
struct codec<testing::samples::plan> : enum_as_name<testing::samples::plan> {};
template <>
struct codec<testing::samples::priority> : enum_as_number<testing::samples::priority> {};

template <>
struct codec<testing::samples::label> {
    static std::string encode(const testing::samples::label& object) { return '#' + object.text; }
    static result<testing::samples::label> decode(std::string_view text) {
        if (!text.starts_with('#')) return error{errc::unexpected_reply, "no label"};
        return testing::samples::label{std::string{text.substr(1)}};
    }
};

}  // namespace valkeyxx
