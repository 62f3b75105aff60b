// A pipeline_result has its own copy of each reply.
#include "routing/results/result_writer.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "support/wire.hpp"

namespace valkeyxx::result_writer_test {
namespace {

TEST(result_writer, copies_aggregates_and_their_elements_from_anywhere_in_a_reply) {
    const std::vector<std::string> elements{"*0\r\n",
                                            "*2\r\n_\r\n$0\r\n\r\n",
                                            "%1\r\n+a\r\n*2\r\n:1\r\n$3\r\nabc\r\n",
                                            "$2\r\nhi\r\n",
                                            "*3\r\n$0\r\n\r\n=7\r\ntxt:abc\r\n-ERR no\r\n",
                                            "*1\r\n*1\r\n*0\r\n"};
    std::string wire = "*" + std::to_string(elements.size()) + "\r\n";
    for (const std::string& one : elements) wire += one;
    pipeline_result stored;
    std::string bytes = wire;
    resp::decoder decoder;
    ASSERT_EQ(decoder.parse(bytes), resp::decoder::status::ready);
    detail::result_writer out{stored, elements.size() + 1, {}};
    out.store(elements.size(), decoder.reply());
    for (std::size_t i = elements.size(); i-- != 0;) out.store(i, decoder.reply()[i]);
    bytes.assign(bytes.size(), '?');

    for (std::size_t i = 0; i < elements.size(); ++i)
        EXPECT_EQ(value{stored.reply(i)}, testing::reply_from(elements[i])) << elements[i];
    EXPECT_EQ(value{stored.reply(elements.size())}, testing::reply_from(wire));
}

}  // namespace
}  // namespace valkeyxx::result_writer_test
