// async_client::visit(): a callback gets the reply as a view, whichever way the command has taken.
#include <gtest/gtest.h>

#include <atomic>
#include <cstddef>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::async_visit_test {
namespace {

using namespace commands;

template <class R>
result<value> visited(async_cluster& client, command<R> c) {
    std::promise<result<value>> seen;
    auto copy = seen.get_future();
    client.visit(std::move(c), [seen = std::move(seen)](const result<reply_view>& reply) mutable {
        seen.set_value(reply ? result<value>{value{*reply}} : result<value>{reply.error()});
    });
    return copy.get();
}

class async_visit : public ::testing::Test {
  protected:
    async_visit() { nodes().flush_all(); }

    cluster writer_{config_for(nodes())};
    async_cluster client_{config_for(nodes())};
};

TEST_F(async_visit, shows_strings_of_any_size) {
    for (const std::size_t size : {5U, 5U, 0U, 99U, 100U, 20'000U, 3'000'000U}) {  // the first has no connection yet
        std::string text(size, 'x');
        if (size != 0) text.back() = 'y';
        writer_.execute(set("k", text));
        EXPECT_TRUE(visited(client_, get("k")).value().view().text() == text) << size;
    }
}

TEST_F(async_visit, shows_other_replies) {
    EXPECT_TRUE(visited(client_, get("list")).value().view().is_null());
    EXPECT_EQ(visited(client_, rpush("list", {"a", "b"})).value().view().as_integer().value(), 2);
    const value list = visited(client_, lrange("list", 0, -1)).value();
    ASSERT_EQ(list.view().size(), 2U);
    EXPECT_EQ(list.view()[1].text(), "b");
    EXPECT_EQ(visited(client_, exists({"list", "a", "b", "c"})).value().view().as_integer().value(), 1);
}

TEST_F(async_visit, passes_errors_on) {
    writer_.execute(set("k", "text"));
    ASSERT_TRUE(visited(client_, get("k")));
    const error wrong = visited(client_, llen("k")).error();
    EXPECT_EQ(wrong.server_code(), "WRONGTYPE");
    EXPECT_EQ(wrong.command(), "LLEN");
    client_.close();
    EXPECT_EQ(visited(client_, get("k")).error(), errc::client_closed);
}

// The next command reuses the memory of the call.
TEST_F(async_visit, keeps_the_view_while_the_callback_starts_commands) {
    constexpr int chains = 50;
    constexpr int each = 20;
    const auto text_of = [](int n) { return std::string(static_cast<std::size_t>(n % 40), 'v') + std::to_string(n); };
    pipeline all;
    for (int n = 0; n < chains * each; ++n) all.add(set("k" + std::to_string(n), text_of(n)));
    writer_.execute(all).throw_first_error();

    std::atomic<int> seen = 0;
    const auto read = [&](const auto& self, int n) -> void {
        client_.visit(get("k" + std::to_string(n)), [&, n](const result<reply_view>& reply) {
            if ((n + 1) % each != 0) self(self, n + 1);
            EXPECT_EQ(reply.value().text(), text_of(n));
            ++seen;
        });
    };
    for (int chain = 0; chain < chains; ++chain) read(read, chain * each);
    poll_until("all callbacks", [&] { return seen == chains * each; });
}

}  // namespace
}  // namespace valkeyxx::testing::async_visit_test
