// Named exactly-once writes with each kind of reply. The released library has run them (record_data.cpp), and today's
// gets the same ones again (released_data_test.cpp).
#pragma once

#include <chrono>
#include <cstdint>

#include <valkeyxx/script.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_writes {

inline constexpr std::chrono::hours kept{24};

inline auto order() {
    return commands::decrby("stock:7", 2).exactly_once("order-4711", kept);
}

inline auto text_taken() {
    return commands::lpop("{queue}:jobs").exactly_once("a job", kept);
}

inline auto nothing_taken() {
    return commands::lpop("{queue}:empty").exactly_once("no job", kept);
}

inline auto list_taken() {
    return commands::lpop("letters", 2).exactly_once("two {letters}", kept);
}

/// Lua cannot hold the reply as a number.
inline auto large_count() {
    return commands::incrby("large", 9'007'199'254'740'993).exactly_once("large", kept);
}

inline auto payment() {
    static const valkeyxx::script pay{"return redis.call('INCRBY', KEYS[1], ARGV[1])"};
    return pay.call<std::int64_t>({"account"}, {"30"}).exactly_once("payment-1", kept);
}

}  // namespace valkeyxx::testing::once_writes
