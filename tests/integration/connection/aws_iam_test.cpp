// IAM tokens: they equal published ones, and a server that accepts only valid tokens lets the client in.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/first_connection.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/aws_iam.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::aws_iam_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using std::chrono::sys_days;

void expect_in(const std::string& part, const std::string& all) {
    EXPECT_NE(all.find(part), std::string::npos) << all;
}

std::string signature_of(const result<std::string>& token) {
    return token.value().substr(token.value().rfind('=') + 1);
}

aws_iam_options my_cache() {
    return {.cache_name = "my-cache", .region = "us-east-1", .user = "testuser"};
}

// Keys, names, times and signatures are from node/test/token-generator.test.ts of
// https://github.com/aws/developer-toolkit-elasticache. The keys are the examples of the AWS documentation.
TEST(aws_iam, tokens_equal_those_of_amazon) {
    const aws_keys keys{.access_key_id = "AKIAIOSFODNN7EXAMPLE",
                        .secret_access_key = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
    const sys_days then = 2025y / 1 / 1;
    EXPECT_EQ(aws_iam_token(my_cache(), keys, then).value(),
              "my-cache/?Action=connect&User=testuser&X-Amz-Algorithm=AWS4-HMAC-SHA256"
              "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20250101%2Fus-east-1%2Felasticache%2Faws4_request"
              "&X-Amz-Date=20250101T000000Z&X-Amz-Expires=900&X-Amz-SignedHeaders=host"
              "&X-Amz-Signature=cd78a7de74c1bb1c8c685cac428f783b5433ce5fbf569af867570311d6a85797");
    const auto serverless = aws_iam_token({.service = aws_service::elasticache_serverless,
                                           .cache_name = "My-Cache",
                                           .region = "us-east-1",
                                           .user = "TestUser"},
                                          keys, then);
    expect_in("my-cache/?Action=connect&ResourceType=ServerlessCache&User=testuser&", serverless.value());
    EXPECT_EQ(signature_of(serverless), "28f349fd92f74e0192de149a74743ae7d087bb136523c342bdd67632a8360023");
}

// The values are from spec/04-services/06-elasticache_spec.lua of https://github.com/Kong/lua-resty-aws.
TEST(aws_iam, a_session_token_is_signed) {
    const auto token =
        aws_iam_token({.cache_name = "test-cache", .region = "ap-northeast-1", .user = "test"},
                      {.access_key_id = "test_id2", .secret_access_key = "test_key2", .session_token = "test_token2"},
                      sys_days{2022y / 11 / 4} + 6h + 26min + 11s + 999ms);
    expect_in("&X-Amz-Security-Token=test_token2&", token.value());
    EXPECT_EQ(signature_of(token), "88de038c7918f1b733e23d65eb3bc0ee989214c26ed8124cb730ce6e7d7a3e5c");
}

// The values are from tests/Respire.Tests/AwsIamCredentialProviderTests.cs of https://github.com/thomhurst/Respire.
TEST(aws_iam, memorydb_has_tokens_of_its_own) {
    const auto token = aws_iam_token(
        {.service = aws_service::memorydb, .cache_name = "cluster", .region = "us-east-1", .user = "redis-user"},
        {.access_key_id = "access-key", .secret_access_key = "secret-key", .session_token = "session-token"},
        sys_days{2026y / 10 / 1} + 12h + 30min);
    EXPECT_EQ(signature_of(token), "b79ecb133c9b1797ec77e8bc5e99b7a6b1848bc3b53c39eb6d7706d58420eeab");
}

TEST(aws_iam, the_user_is_in_lower_case_for_each_service) {
    for (const auto service : {aws_service::elasticache, aws_service::elasticache_serverless, aws_service::memorydb}) {
        const auto token = aws_iam_token({.service = service, .cache_name = "c", .region = "r", .user = "My-App"},
                                         {.access_key_id = "id", .secret_access_key = "key"});
        expect_in("&User=my-app&", token.value());
    }
}

TEST(aws_iam, values_are_percent_encoded) {
    const auto token = aws_iam_token({.cache_name = "c", .region = "r", .user = "a.b~@&\xC3\xA9"},
                                     {.access_key_id = "id", .secret_access_key = "key", .session_token = "a/b+c=="});
    expect_in("&User=a.b~%40%26%C3%A9&", token.value());
    expect_in("&X-Amz-Security-Token=a%2Fb%2Bc%3D%3D&", token.value());
}

template <class T>
void expect_refused_without_values(const std::string& why, const result<T>& made) {
    ASSERT_FALSE(made) << why;
    EXPECT_EQ(made.error().which(), errc::invalid_argument);
    expect_in(why, made.error().message());
    EXPECT_EQ(made.error().message().find("hush"), std::string::npos) << made.error().message();
}

TEST(aws_iam, invalid_options_are_refused_at_once) {
    const std::vector<std::pair<std::string, aws_iam_options>> all{
        {"cache_name must be", {.region = "r", .user = "u"}},
        {"not its host name", {.cache_name = "hush.cache.example.com", .region = "r", .user = "u"}},
        {"region must be", {.cache_name = "c", .user = "u"}},
        {"region must be", {.cache_name = "c", .region = "hush/1", .user = "u"}},
        {"user must be", {.cache_name = "c", .region = "r"}},
        {"user must be", {.cache_name = "c", .region = "r", .user = "hush\n"}},
        {"renew_after must be", {.cache_name = "c", .region = "r", .user = "u", .renew_after = 0ms}},
        {"renew_after must be", {.cache_name = "c", .region = "r", .user = "u", .renew_after = 15min}}};
    for (const auto& [why, options] : all) {
        expect_refused_without_values(why, aws_iam_credentials(options, [](const aws_keys_answer& /*answer*/) {}));
        expect_refused_without_values(why, aws_iam_token(options, {.access_key_id = "i", .secret_access_key = "k"}));
    }
    expect_refused_without_values("needs a function", aws_iam_credentials(my_cache(), nullptr));
}

TEST(aws_iam, invalid_keys_are_refused) {
    const std::vector<std::pair<std::string, aws_keys>> all{
        {"no access_key_id", {.secret_access_key = "hush"}},
        {"no secret_access_key", {.access_key_id = "hush"}},
        {"access_key_id contains", {.access_key_id = " hush", .secret_access_key = "hush"}},
        {"secret_access_key contains", {.access_key_id = "hush", .secret_access_key = "hush\n"}},
        {"session_token contains", {.access_key_id = "hush", .secret_access_key = "hush", .session_token = "hush\r"}}};
    for (const auto& [why, keys] : all) expect_refused_without_values(why, aws_iam_token(my_cache(), keys));
}

// Temporary keys, whose session token has the usual size.
aws_keys keys_named(const std::string& name) {
    return {.access_key_id = name, .secret_access_key = "hush-" + name, .session_token = std::string(1000, '/')};
}

// The passwords of the user are all tokens that these keys sign while a test runs.
void accept_only(const aws_keys& keys) {
    auto admin = server().admin();
    admin({"ACL", "SETUSER", "testuser", "resetpass", "on", "~*", "+@all"});
    const auto now = std::chrono::system_clock::now();
    for (auto later = -5s; later < 120s; ++later) {
        admin({"ACL", "SETUSER", "testuser", ">" + aws_iam_token(my_cache(), keys, now + later).value()});
    }
}

template <class Ask>
config signed_by(Ask ask, const aws_iam_options& options = my_cache()) {
    config c = config_to(server().port());
    c.credentials = aws_iam_credentials(options, std::move(ask)).value();
    return c;
}

TEST(aws_iam, a_client_logs_in_with_keys_that_arrive_later_on_another_thread) {
    accept_only(keys_named("first"));
    std::jthread fetching;
    aws_iam_options options = my_cache();
    options.user = "TestUser";
    client c{signed_by(
        [&fetching](const aws_keys_answer& answer) {
            fetching = std::jthread{[answer] { answer(keys_named("first")); }};
        },
        options)};
    EXPECT_EQ(c.execute(acl_whoami()), "testuser");
}

TEST(aws_iam, open_connections_get_tokens_of_the_current_keys) {
    struct failures final : observer {
        void authentication_failed(const endpoint& /*node*/, const error& /*why*/) override { ++count; }
        std::atomic<int> count = 0;
    };
    accept_only(keys_named("first"));
    std::string name = "first";
    aws_iam_options options = my_cache();
    options.renew_after = 10ms;
    config settings = signed_by([&name](const aws_keys_answer& answer) { answer(keys_named(name)); }, options);
    const auto failed = std::make_shared<failures>();
    settings.watcher = failed;
    client c{settings};
    const int before = calls_of(server(), "auth");
    poll_until("two more tokens", [&] {
        c.execute(ping());
        return calls_of(server(), "auth") >= before + 2;
    });
    c.execute(ping());
    EXPECT_EQ(failed->count, 0);
    name = "second";  // which the server does not accept
    poll_until("a token of the other keys", [&] {
        c.execute(ping());
        return failed->count > 0;
    });
    EXPECT_EQ(c.execute(acl_whoami()), "testuser");
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST(aws_iam, a_failed_login_says_why_and_shows_no_token) {
    accept_only(keys_named("first"));
    const auto outcome = [](auto ask) { return first_connection(signed_by(std::move(ask))); };
    const std::string refused = outcome([](const aws_keys_answer& answer) { answer(keys_named("unknown")); });
    expect_in("WRONGPASS", refused);
    EXPECT_EQ(refused.find("X-Amz"), std::string::npos) << refused;
    expect_in("the role has expired", outcome([](const aws_keys_answer& answer) {
                  answer(error{errc::cannot_connect, "the role has expired"});
              }));
    expect_in("the keys have no access_key_id", outcome([](const aws_keys_answer& answer) { answer(aws_keys{}); }));
    expect_in("gave no answer", outcome([](const aws_keys_answer& /*answer*/) {}));
    const std::string thrown = outcome([](const aws_keys_answer& /*answer*/) { throw std::runtime_error{"hush"}; });
    expect_in("has thrown std::runtime_error", thrown);
    EXPECT_EQ(thrown.find("hush"), std::string::npos) << thrown;
}

}  // namespace
}  // namespace valkeyxx::testing::aws_iam_test
