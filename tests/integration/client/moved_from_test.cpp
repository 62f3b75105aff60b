// Objects that were moved from refuse what they are asked for, and the ones that they were moved to go on.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/asio/lock.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::moved_from_test {
namespace {

using namespace commands;

config settings() {
    return {.seeds = {{"127.0.0.1", server().port()}}};
}

template <class Use>
errc thrown_by(Use use) {
    try {
        use();
    } catch (const exception& e) {
        keep_for_thread_sanitizer();
        EXPECT_NE(e.error().message().find("moved from"), std::string::npos);
        return e.error().which();
    }
    return errc::server_error;
}

// Gives `start` a callback. The error that this gets before the call returns.
template <class Start>
errc told_by(Start start) {
    std::optional<errc> told;
    start([&told](const auto& outcome) { told = outcome.error().which(); });
    return told.value_or(errc::timed_out);
}

TEST(what_was_moved_from, refuses_of_a_synchronous_client) {
    client c{settings()};
    c.execute(set("k", "v"));
    const client now{std::move(c)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { c.execute(get("k")); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.statistics()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.new_session()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.subscriber()); }), errc::client_closed);
    pipeline batch;
    batch.add(get("k"));
    const pipeline_result done = c.execute(batch);
    ASSERT_TRUE(done.failed(0));
    EXPECT_EQ(done.failure(0), errc::client_closed);
    const auto [first, second] = c.try_execute(get("k"), get("k"));
    EXPECT_EQ(first.error(), errc::client_closed);
    EXPECT_EQ(second.error(), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { c.execute(get("k"), get("k")); }), errc::client_closed);
    EXPECT_EQ(c.try_execute(transaction{}).error(), errc::client_closed);
    const auto build = [](session&, transaction&) { ADD_FAILURE() << "there is no session"; };
    EXPECT_EQ(try_optimistic(c, {"k"}, build).error(), errc::client_closed);
    c.close();
    // NOLINTEND(bugprone-use-after-move)
    EXPECT_EQ(now.statistics().connects, 1U);
}

TEST(what_was_moved_from, refuses_of_an_asynchronous_client) {
    async_client c{settings()};
    async_client now{std::move(c)};
    std::optional<errc> told;
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    c.try_execute(get("k"), [&](const auto& outcome) { told = outcome.error().which(); });
    EXPECT_EQ(told, errc::client_closed);
    EXPECT_EQ(thrown_by([&] { c.execute(get("k"), boost::asio::use_future).get(); }), errc::client_closed);
    c.close();
    // NOLINTEND(bugprone-use-after-move)
    now.execute(get("k"), boost::asio::use_future).get();
}

TEST(what_was_moved_from, refuses_each_command_of_a_pipeline) {
    async_client c{settings()};
    const async_client now{std::move(c)};
    pipeline batch;
    batch.add(set("k", "v"));
    const auto last = batch.add(get("k"));
    std::optional<errc> told;
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    c.execute(batch, [&](const pipeline_result& done) {
        EXPECT_EQ(done.first_failed(), 0U);
        told = done[last].error().which();
    });
    EXPECT_EQ(told, errc::client_closed);
    const auto throws = [](const pipeline_result& done) { done.throw_first_error(); };
    EXPECT_EQ(thrown_by([&] { c.execute(batch, throws); }), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
}

TEST(what_was_moved_from, refuses_of_clients_for_sentinels) {
    const config there{.seeds = {{"127.0.0.1", server().port()}}, .service = "orders"};
    sentinel s{there};
    async_sentinel a{there};
    const sentinel s_now{std::move(s)};
    const async_sentinel a_now{std::move(a)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(s.try_find_primary("orders").error(), errc::client_closed);
    EXPECT_EQ(s.try_find_replicas("orders").error(), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(s.replica("orders")); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { a.find_primary("orders", done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { a.find_replicas("orders", done); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(a.primary("orders")); }), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
}

TEST(what_was_moved_from, refuses_of_sessions_and_subscribers) {
    client c{settings()};
    session s = c.new_session();
    session same{std::move(s)};
    subscriber feed = c.subscriber();
    subscriber other{std::move(feed)};
    command_monitor commands = c.command_monitor();
    const command_monitor commands_now{std::move(commands)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { s.execute(get("k")); }), errc::client_closed);
    EXPECT_EQ(s.try_execute(get("k")).error(), errc::client_closed);
    EXPECT_EQ(s.try_execute(transaction{}).error(), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { feed.subscribe("news"); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(feed.next(std::chrono::milliseconds{1})); }), errc::client_closed);
    EXPECT_EQ(feed.ready().error(), errc::client_closed);
    EXPECT_EQ(feed.ping().error(), errc::client_closed);
    EXPECT_EQ(commands.ready().error(), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
    same.execute(set("k", "v"));
    other.subscribe("news");
    EXPECT_TRUE(other.ready());
}

TEST(what_was_moved_from, refuses_of_a_scan) {
    client c{settings()};
    key_scan of_keys = scan(c);
    auto of_members = sscan(c, "members");
    key_scan same{std::move(of_keys)};
    auto other{std::move(of_members)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { of_keys.next(); }), errc::client_closed);
    EXPECT_EQ(of_keys.try_next_page().error(), errc::client_closed);
    EXPECT_EQ(of_keys.try_step().error(), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(of_keys.cursor()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(of_keys.finished()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(of_keys.slots_done()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(of_keys.starts()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { of_members.next_page(); }), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
    same.next();
    EXPECT_FALSE(other.next());
}

TEST(what_was_moved_from, calls_back_at_once) {
    async_client c{settings()};
    async_session s = c.new_session();
    async_subscriber feed = c.subscriber();
    async_command_monitor commands = c.command_monitor();
    async_key_scan keys = scan(c);
    async_session s_now{std::move(s)};
    const async_subscriber feed_now{std::move(feed)};
    const async_command_monitor commands_now{std::move(commands)};
    async_key_scan keys_now{std::move(keys)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(told_by([&](auto done) { s.execute(get("k"), done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { s.execute(transaction{}, done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { feed.next(done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { feed.ready(done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { feed.ping(done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { commands.next(done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { keys.next(done); }), errc::client_closed);
    EXPECT_EQ(told_by([&](auto done) { keys.try_next_page(done); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { s.execute(get("k"), boost::asio::use_future).get(); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { feed.next(boost::asio::use_future).get(); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { keys.next(boost::asio::use_future).get(); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(keys.finished()); }), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
    s_now.execute(set("k", "v"), boost::asio::use_future).get();
    EXPECT_TRUE(keys_now.next(boost::asio::use_future).get());
}

// If nothing were sent for it, it would get the reply to the next command.
TEST(what_was_moved_from, is_refused_as_a_command) {
    client c{settings()};
    async_client a{settings()};
    const std::string large(200, 'x');
    auto write = set("large", large);
    const auto now = std::move(write);
    session s = c.new_session();
    pipeline batch;
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { c.execute(write); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { c.execute(write, on_all_nodes()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { c.execute(write.exactly_once("name", std::chrono::minutes{1})); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { s.execute(write); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { a.execute(write, boost::asio::use_future).get(); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { transaction{}.add(write); }), errc::client_closed);
    batch.add(write);
    // NOLINTEND(bugprone-use-after-move)
    batch.add(now);
    const auto read = batch.add(get("large"));
    const pipeline_result done = c.execute(batch);
    ASSERT_TRUE(done.failed(0));
    EXPECT_EQ(done.failure(0), errc::client_closed);
    EXPECT_EQ(done[read].value(), large);
    EXPECT_EQ(c.execute(get("large")), large);
    EXPECT_EQ(s.execute(get("large")), large);
    EXPECT_EQ(a.execute(get("large"), boost::asio::use_future).get(), large);
}

TEST(what_was_moved_from, is_refused_as_a_transaction_until_it_gets_a_command) {
    client c{settings()};
    async_client a{settings()};
    transaction t;
    t.add(set("k", "first"));
    const transaction now{std::move(t)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.execute(t)); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.new_session().execute(t)); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(a.execute(t, boost::asio::use_future).get()); }), errc::client_closed);
    EXPECT_EQ(c.execute(now).size(), 1U);
    EXPECT_EQ(c.execute(get("k")), "first");
    t.add(set("k", "second"));
    // NOLINTEND(bugprone-use-after-move)
    EXPECT_EQ(c.execute(t).size(), 1U);
    EXPECT_EQ(c.execute(get("k")), "second");
}

TEST(what_was_moved_from, is_refused_as_a_lock_or_script) {
    client c{settings()};
    async_client a{settings()};
    lock mine{c, "lock"};
    async_lock theirs{a, "lock"};
    script text{"return redis.call('GET', KEYS[1])"};
    lock mine_now{std::move(mine)};
    const async_lock theirs_now{std::move(theirs)};
    const script text_now{std::move(text)};
    // NOLINTBEGIN(bugprone-use-after-move): that is the point
    EXPECT_EQ(thrown_by([&] { static_cast<void>(mine.try_acquire()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(mine.owned()); }), errc::client_closed);
    EXPECT_EQ(thrown_by([&] { static_cast<void>(mine.locked()); }), errc::client_closed);
    EXPECT_EQ(mine.release().error(), errc::client_closed);
    EXPECT_EQ(mine.extend(std::chrono::seconds{1}).error(), errc::client_closed);
    EXPECT_EQ(mine.prolong(std::chrono::seconds{1}).error(), errc::client_closed);
    EXPECT_EQ(boost::asio::co_spawn(a.context(), theirs.release(), boost::asio::use_future).get().error(),
              errc::client_closed);
    EXPECT_EQ(
        thrown_by([&] { boost::asio::co_spawn(a.context(), theirs.try_acquire(), boost::asio::use_future).get(); }),
        errc::client_closed);
    EXPECT_EQ(thrown_by([&] { c.execute(text.call({"lock"})); }), errc::client_closed);
    // NOLINTEND(bugprone-use-after-move)
    EXPECT_TRUE(mine_now.try_acquire());
    EXPECT_EQ(c.execute(text_now.call<std::string>({"lock"})), mine_now.token());
    EXPECT_EQ(theirs_now.token().size(), 32U);
}

TEST(what_was_moved_from, is_a_credential_source_that_still_works) {
    credential_source first{[](const endpoint& /*node*/, const auto& answer) { answer(credentials{}); }};
    credential_source second{std::move(first)};  // NOLINT(performance-move-const-arg): it copies, which is the point
    first.changed();                             // NOLINT(bugprone-use-after-move)
    second.changed();
}

}  // namespace
}  // namespace valkeyxx::testing::moved_from_test
