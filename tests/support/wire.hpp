// Replies for tests of the modules without I/O: written out as RESP, read by the real decoder.
//
//   value v = reply_from(array({integer(0), integer(99), array({bulk("10.0.0.1"), integer(7000)})}));
#pragma once

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "resp/decoder.hpp"
#include "testing/protocol/resp_text.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::testing {

using resp::array;
using resp::bulk;
using resp::integer;
using resp::nil;

/// The request that these words make on the wire.
inline std::string request(std::initializer_list<std::string_view> words) {
    return resp::request(std::vector<std::string>(words.begin(), words.end()));
}

/// The one reply that `wire` holds, owning its bytes.
inline value reply_from(std::string_view wire) {
    // Bytes of its own: nothing of the reply may depend on the caller's text once it is copied.
    const std::string bytes{wire};
    resp::decoder decoder;
    EXPECT_EQ(decoder.parse(bytes), resp::decoder::status::ready) << wire << decoder.problem();
    EXPECT_EQ(decoder.consumed(), bytes.size()) << wire;
    return value{decoder.reply()};
}

}  // namespace valkeyxx::testing
