// The scripts of structures and of exactly-once writes behave like commands.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <string>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"
#include "support/sample_types.hpp"

#include <valkeyxx/outcome.hpp>
#include <valkeyxx/print.hpp>

namespace valkeyxx::testing::library_scripts_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using samples::account;
using ::testing::HasSubstr;

command<hash_update> update(int revision) {
    account changed;
    changed.revision = static_cast<decltype(changed.revision)>(revision);
    return update_hash<&account::revision>("k", changed);
}

// The parameter has options of the URL.
struct library_script : ::testing::TestWithParam<std::string> {
    template <class Batch>
    void expect_conflict_in() {
        c.execute(del("k"));
        Batch batch;
        const auto written = batch.add(update(0));
        const auto outdated = batch.add(update(0));
        const auto done = c.execute(batch);
        EXPECT_EQ(done[written].value().version, 1);
        EXPECT_FALSE(done.ok());
        EXPECT_EQ(done.first_failed(), 1U);
        EXPECT_EQ(done[outdated].error(), errc::transaction_conflict);
        EXPECT_THAT(what_is_thrown([&] { done.throw_first_error(); }), HasSubstr("another version"));
    }

    local_server& servers = fresh<local_server>();
    client c{servers.url(patient + GetParam())};
};

INSTANTIATE_TEST_SUITE_P(with, library_script,
                         ::testing::Values("", "&repeat=exactly_once", "&repeat=exactly_once&protocol=2"));

TEST_P(library_script, a_conflict_shows_wherever_a_failure_does) {
    expect_conflict_in<pipeline>();
    if (std::string_view{GetParam()}.empty() || server_has("exactly-once transactions"))
        expect_conflict_in<transaction>();
    EXPECT_THAT(what_is_thrown([&] { c.execute(update(0).as<void>()); }), HasSubstr("another version"));
    auto own = c.new_session();
    EXPECT_EQ(own.try_execute(update(0)).error(), errc::transaction_conflict);
    EXPECT_EQ(own.execute(update(1)).version, 2);
}

TEST_P(library_script, a_conflict_does_not_use_up_a_name) {
    c.execute(update(0));
    const auto outdated = c.try_execute(update(0).exactly_once("bonus", 1h));
    EXPECT_EQ(outdated.error(), errc::transaction_conflict);
    EXPECT_FALSE(outdated.error().may_have_run());
    EXPECT_FALSE(c.execute(find_outcome("bonus", "k")));
    EXPECT_EQ(c.execute(update(1).exactly_once("bonus", 1h)).version, 2);
    EXPECT_EQ(c.execute(update(2).exactly_once("bonus", 1h)).version, 2);
}

TEST_P(library_script, a_structure_takes_effect_once_with_its_transaction) {
    SKIP_WITHOUT("exactly-once transactions");
    c.execute(set("text", "no hash"));
    account moved;
    moved.city.reset();
    transaction t;
    const auto version = t.add(update(0));
    t.add(write_hash<&account::city>("k", moved, {.lifetime = 1h}));
    const auto wrong = t.add(write_hash("text", moved));
    t.add(rpush("events", "placed").exactly_once());
    servers.lose_next_reply("RPUSH events");
    const auto done = c.execute(t);
    EXPECT_EQ(servers.lost_replies(), 1U);
    EXPECT_EQ(done[version].value().version, 1);
    EXPECT_EQ(done[wrong].error().server_code(), "WRONGTYPE");
    EXPECT_EQ(c.execute(llen("events")), 1);
    EXPECT_FALSE(c.execute(hexists("k", "city")));
    EXPECT_GT(c.execute<int>("TTL", "k"), 0);
}

TEST_P(library_script, a_structure_is_refused_by_a_full_server) {
    servers.fill_memory("k");
    const auto refused = c.try_execute(update(0).exactly_once("bonus", 1h));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().server_code(), "OOM");
    servers.free_memory("k");
    EXPECT_EQ(c.execute(update(0).exactly_once("bonus", 1h)).version, 1);
}

TEST_P(library_script, a_structure_waits_for_memory_if_its_retry_says_so) {
    servers.fill_memory("k");
    auto written = std::async(std::launch::async, [this] { return c.execute(update(0).retry(retry_on::resources)); });
    poll_until("a retry", [this] { return c.statistics().retries != 0; });
    servers.free_memory("k");
    EXPECT_EQ(written.get().version, 1);
}

TEST_P(library_script, a_transaction_with_a_structure_needs_the_right_to_records_only_to_run_once) {
    c.execute("ACL", "SETUSER", "app", "reset", "on", ">secret", "~k", "+@all");
    config settings = parse_url(servers.url(patient + GetParam())).value();
    settings.username = "app";
    settings.password = "secret";
    transaction t;
    const auto version = t.add(update(0));
    client limited{settings};
    if (settings.repeat == repeat_policy::exactly_once) {
        const auto refused = limited.try_execute(t);
        ASSERT_FALSE(refused);
        EXPECT_FALSE(refused.error().may_have_run());
        t.repeatable();
    }
    EXPECT_EQ(limited.execute(t)[version].value().version, 1);
}

TEST_P(library_script, a_record_has_the_reply_of_the_script) {
    for (const std::string text :
         {"return {1, cjson.null, 3, cjson.null}", "return {1, nil, 3}",
          "return cjson.decode('[[null], [], [null, [1, null]], \"\\\\u00c0\"]')", "return {map = {a = cjson.null}}",
          "redis.setresp(3) return {cjson.null, false, 192}", "redis.setresp(3) return false", "return nil",
          "local all = {} for i = 1, 20 do all[i] = i % 2 == 0 and cjson.null or i end return all",
          "local all = {} for i = 1, 66000 do all[i] = cjson.null end return {all, 1}",
          "local all = {1} for i = 1, 20 do all['k' .. i] = i end return {all, 2}"}) {
        const auto call = script{text}.call({"k"});
        const std::string plain = to_cli_text(c.execute(call.repeatable()));
        for (int run = 0; run < 2; ++run)
            EXPECT_TRUE(to_cli_text(c.execute(call.exactly_once(text, 1h))) == plain) << text;
        const auto found = c.execute(find_outcome(text, "k"));
        EXPECT_TRUE(found && to_cli_text(found->reply) == plain) << text;
    }
}

TEST(exactly_once, a_command_that_the_server_lacks_has_its_usual_error) {
    SKIP_WITHOUT("exactly-once transactions");
    const local_server old{{.arguments = {"--rename-command", "LMPOP", "GONE"}}};
    client c{old.url(patient)};
    const auto lacking = raw("LMPOP", 1, "list", "LEFT");
    EXPECT_EQ(c.try_execute(lacking.exactly_once()).error().text(), c.try_execute(lacking).error().text());
    transaction t;
    t.add(incr("k"));
    t.add(lacking);
    const error usual = c.try_execute(t).error();
    t.exactly_once();
    const error once = c.try_execute(t).error();
    EXPECT_EQ(once.text(), usual.text());
    EXPECT_EQ(once.refused_command(), "LMPOP");
    EXPECT_EQ(once.executed(), executed::no);
    EXPECT_FALSE(c.execute(get("k")));
}

}  // namespace
}  // namespace valkeyxx::testing::library_scripts_test
