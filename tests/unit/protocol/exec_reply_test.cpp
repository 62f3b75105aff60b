// Whether a transaction is over after the reply to EXEC.
#include "protocol/exec_reply.hpp"

#include <gtest/gtest.h>

#include "support/wire.hpp"

namespace valkeyxx::protocol::exec_reply_test {
namespace {

using testing::reply_from;

TEST(exec_reply, leaves_the_transaction_open_only_if_exec_itself_was_refused) {
    for (const auto* refused :
         {"-NOPERM User app has no permissions to run the 'exec' command\r\n", "-ERR unknown command 'EXEC'\r\n"}) {
        EXPECT_TRUE(leaves_transaction_open(reply_from(refused))) << refused;
    }
    for (const auto* over : {"*0\r\n", "*-1\r\n", "-EXECABORT Transaction discarded because of: NOPERM no\r\n",
                             "-MOVED 866 10.0.0.7:7001\r\n", "-CLUSTERDOWN The cluster is down\r\n"}) {
        EXPECT_FALSE(leaves_transaction_open(reply_from(over))) << over;
    }
}

}  // namespace
}  // namespace valkeyxx::protocol::exec_reply_test
