// When a failover with Sentinel is coordinated.
#include "cli/sentinel/coordination.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "support/wire.hpp"

namespace valkeyxx::cli::sentinel::coordination_test {
namespace {

std::string bulk(const std::string& text) {
    return "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

std::string one_replica(const char* port, const char* flags = "slave", const char* priority = "100") {
    return "*1\r\n" + testing::request({"ip", "10.0.0.2", "port", port, "flags", flags, "slave-priority", priority});
}

struct coordinating : ::testing::Test {
    [[nodiscard]] coordination found() const {
        const asker ask = [this](const std::vector<std::string>& words) -> result<value> {
            std::string command;
            for (const std::string& word : words) command += (command.empty() ? "" : " ") + word;
            const auto reply = replies.find(command);
            if (reply == replies.end()) return error{errc::access_denied, "NOPERM no"};
            return testing::reply_from(reply->second);
        };
        return find_coordination("it", ask, ask);
    }

    std::map<std::string, std::string> replies{
        {"SENTINEL HELP", "*1\r\n+FAILOVER <primary-name> [COORDINATED]\r\n"},
        {"SENTINEL CKQUORUM it", "+OK 3 usable Sentinels\r\n"},
        {"SENTINEL REPLICAS it", one_replica("7001")},
        {"INFO replication",
         bulk("slave0:ip=10.0.0.2,port=7001,state=online\r\nmaster_failover_state:no-failover\r\n")},
        {"CLIENT LIST TYPE normal", bulk("id=1 name=shop lib-name= user=app\nid=2 name=sentinel-1a-cmd user=watch\n")},
        {"ACL DRYRUN watch FAILOVER", "+OK\r\n"},
        {"ACL DRYRUN watch CLIENT PAUSE 0", "+OK\r\n"},
        {"ACL DRYRUN watch CLIENT UNPAUSE", "+OK\r\n"}};
};

TEST_F(coordinating, needs_an_answer_to_each_question) {
    EXPECT_TRUE(found().is_possible) << found().obstacle;
    for (const auto& [question, reply] : std::map{replies}) {
        replies.erase(question);
        EXPECT_FALSE(found().is_possible) << question;
        EXPECT_TRUE(found().obstacle.contains("NOPERM")) << question;
        replies[question] = reply;
    }
}

TEST_F(coordinating, is_not_mentioned_for_an_older_sentinel) {
    replies = {{"SENTINEL HELP", "*1\r\n+FAILOVER <primary-name>\r\n"}};
    EXPECT_FALSE(found().is_possible);
    EXPECT_EQ(found().obstacle, "");
}

TEST_F(coordinating, needs_the_rights_of_the_sentinels) {
    replies["ACL DRYRUN watch CLIENT UNPAUSE"] = bulk("User watch has no permissions to run 'client|unpause'");
    EXPECT_TRUE(found().obstacle.contains("client|unpause"));
    replies["CLIENT LIST TYPE normal"] = bulk("id=1 name=shop user=app\n");
    EXPECT_TRUE(found().obstacle.contains("no connection of a sentinel"));
}

TEST_F(coordinating, needs_each_replica_online_that_may_be_chosen) {
    replies["SENTINEL REPLICAS it"] = one_replica("700");
    EXPECT_TRUE(found().obstacle.contains("10.0.0.2:700 "));
    for (const std::string& never_chosen : {one_replica("700", "s_down,slave"), one_replica("700", "slave", "0")}) {
        replies["SENTINEL REPLICAS it"] = never_chosen;
        EXPECT_TRUE(found().is_possible);
    }
}

}  // namespace
}  // namespace valkeyxx::cli::sentinel::coordination_test
