// Clients whose knowledge of a service is outdated, and which no server corrects.
//
// The servers are real and independent, so a replaced primary goes on accepting writes. The sentinels are fakes.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/fakes/fake_service.hpp"
#include "support/world.hpp"

#include <valkeyxx/sentinel_link.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_outdated_test {
namespace {

using namespace std::chrono_literals;

struct two_primaries {
    valkey_server first;
    valkey_server second;
    void wait() {
        first.wait();
        second.wait();
    }
};
const auto* const two_primaries_registered = use_world<two_primaries>();

valkey_server& old_primary() {
    return world<two_primaries>().first;
}
valkey_server& new_primary() {
    return world<two_primaries>().second;
}

bool has(const valkey_server& server, const std::string& key) {
    return server.admin()({"EXISTS", key}) == "1";
}

// The fault, not a wait: meanwhile, nothing runs in a synchronous client.
void stay_away() {
    std::this_thread::sleep_for(1500ms);
}

// Three sentinels that know each other, and name the old primary at first.
class fake_trio {
  public:
    fake_trio() {
        for (const char id : {'1', '2', '3'}) {
            all_.emplace_back(id, old_primary().port(),
                              [this, id](int connection, const auto& r) { return instead(id, connection, r); });
        }
        for (auto& one : all_) {
            for (const auto& other : all_) {
                if (&one != &other) one.add_peer(other);
            }
        }
    }

    fake_sentinel& operator[](std::size_t index) { return all_.at(index); }

    config settings(const std::string& options = {}) const {
        return patient(url_of("127.0.0.1", all_[0], all_[1], all_[2]) + options);
    }
    config settings_without_the_third(const std::string& options) const {
        return patient(url_of("127.0.0.1", all_[0], all_[1]) + options);
    }

    void name(int primary) {
        for (auto& one : all_) one.name(primary, 2);
    }
    void announce(int primary) {
        for (auto& one : all_) one.announce_promotion(old_primary().port(), primary);
    }
    void close_connections() {
        for (auto& one : all_) one.server().close_all();
    }
    /// As behind a load balancer that has dropped idle connections, and closes them when they are used.
    void forget_connections() {
        for (std::size_t i = 0; i < all_.size(); ++i) forgotten_.at(i) = all_[i].server().accepted();
    }
    /// A sentinel with another ID and a higher epoch answers at the third address. The others still list the old ID.
    void give_third_address_away(int foreign_primary) {
        all_[2].server().refuse(true);
        all_[2].server().close_all();
        foreign_ = true;
        all_[2].name(foreign_primary, 9);
        all_[2].server().refuse(false);
    }

  private:
    static config patient(const std::string& url) {
        config c = parse_url(url).value();
        c.command_timeout = stretched(10s);
        c.connect_timeout = stretched(2s);
        return c;
    }
    std::optional<answer> instead(char id, int connection, const fake_server::request& r) const {
        if (connection < forgotten_.at(static_cast<std::size_t>(id - '1'))) return answer::close();
        if (id != '3' || !foreign_ || !is_command(r, "SENTINEL")) return std::nullopt;
        if (r[1] == "MYID") return answer{resp::bulk(std::string(40, 'f'))};
        if (r[1] == "SENTINELS") return answer{resp::array({})};
        return std::nullopt;
    }

    std::array<std::atomic<int>, 3> forgotten_{};  // so many of the first connections
    std::atomic<bool> foreign_{false};
    std::deque<fake_sentinel> all_;  // last: their threads use the others
};

// --- a failover during a pause ---------------------------------------------------------------------------------------

enum class fate { untouched, announced, closed, closed_at_use };  // of the connections to the sentinels

struct hearing {
    std::string_view options;
    fate connections;
    bool shared;

    [[nodiscard]] std::string name() const {
        constexpr std::array fates{"untouched", "announced", "closed", "closed at use"};
        return fates.at(static_cast<std::size_t>(connections)) + std::string{options} + (shared ? " shared" : "");
    }
};

// Each of these creates the key.
void write_plainly(client& c, const std::string& key) {
    c.execute(commands::set(key, "v"));
}
void write_in_pipeline(client& c, const std::string& key) {
    pipeline all;
    all.add(commands::set(key, "v"));
    all.add(commands::get(key));
    static_cast<void>(c.execute(all));
}
void write_in_transaction(client& c, const std::string& key) {
    transaction all;
    all.add(commands::set(key, "v"));
    static_cast<void>(c.execute(all));
}
void write_in_session(client& c, const std::string& key) {
    c.new_session().execute(commands::set(key, "v"));
}
void write_blocking(client& c, const std::string& key) {
    c.execute(raw("BLMOVE", "stock", key, "LEFT", "LEFT", "1"));
}

struct way_to_write {
    std::string_view name;
    void (*write)(client&, const std::string&);
};

constexpr std::array<way_to_write, 5> ways{{{"plain", write_plainly},
                                            {"pipeline", write_in_pipeline},
                                            {"transaction", write_in_transaction},
                                            {"session", write_in_session},
                                            {"blocking", write_blocking}}};

// A client for each way to write, which has used it at the old primary, and one with an open session.
class resting_clients {
  public:
    explicit resting_clients(const hearing& how) : how_{how} {
        config c = sentinels_.settings(std::string{how.options});
        c.sentinel_command_timeout = c.command_timeout / 2;
        if (how.shared) c.shared_sentinels = std::make_shared<sentinel_link>(c);
        for (const auto& way : ways) way.write(clients_.emplace_back(c), "before " + key_of(way.name));
        open_.emplace(clients_.emplace_back(c).new_session());
        open_->execute(commands::get("any"));
    }

    void fail_over() {
        sentinels_.name(new_primary().port());
        if (how_.connections == fate::announced) sentinels_.announce(new_primary().port());
        if (how_.connections == fate::closed) sentinels_.close_connections();
        if (how_.connections == fate::closed_at_use) sentinels_.forget_connections();
    }

    void expect_first_calls_at_the_new_primary() {
        for (std::size_t i = 0; i < ways.size(); ++i) {
            const std::string key = key_of(ways.at(i).name);
            EXPECT_NO_THROW(ways.at(i).write(clients_[i], key)) << key;
            EXPECT_TRUE(has(new_primary(), key) && !has(old_primary(), key)) << key;
        }
        // It cannot move, so it has to end.
        const std::string key = key_of("open session");
        EXPECT_FALSE(open_->try_execute(commands::set(key, "v")).has_value() || has(old_primary(), key)) << key;
    }

  private:
    [[nodiscard]] std::string key_of(std::string_view way) const { return how_.name() + ": " + std::string{way}; }

    hearing how_;
    fake_trio sentinels_;
    std::deque<client> clients_;
    std::optional<session> open_;
};

TEST(sentinel_outdated, first_call_after_a_pause_reaches_the_new_primary) {
    for (const valkey_server* const server : {&old_primary(), &new_primary()}) {
        admin::request fill{"RPUSH", "stock"};
        fill.resize(100, "item");
        server->admin()(fill);
    }
    std::deque<resting_clients> all;
    for (const bool shared : {false, true}) {
        all.emplace_back(hearing{"?protocol=2", fate::untouched, shared});
        all.emplace_back(hearing{"?sentinel_events=no", fate::untouched, shared});
        all.emplace_back(hearing{"", fate::closed, shared});
        all.emplace_back(hearing{"", fate::announced, shared});
    }
    all.emplace_back(hearing{"?protocol=2", fate::closed_at_use, false});
    all.emplace_back(hearing{"?sentinel_events=no", fate::closed_at_use, false});
    for (auto& some : all) some.fail_over();
    stay_away();
    for (auto& some : all) some.expect_first_calls_at_the_new_primary();
}

// --- the address of a sentinel goes to another deployment ------------------------------------------------------------

struct reused_sentinel_address : ::testing::Test {
    reused_sentinel_address() {
        old_primary().admin()({"SET", "whose", "ours"});
        new_primary().admin()({"SET", "whose", "theirs"});
    }

    // Reads until the sentinel has been asked so many more times.
    void expect_ours_for_rounds(client& c, std::size_t sentinel, int rounds) {
        const int until = sentinels[sentinel].rounds() + rounds;
        int foreign = 0;
        poll_until("the sentinel to be asked", [&] {
            const bool asked = sentinels[sentinel].rounds() >= until;
            foreign += c.execute(commands::get("whose")) == "ours" ? 0 : 1;
            return asked;
        });
        EXPECT_EQ(foreign, 0);
    }

    static constexpr const char* often = "?refresh_every=50ms";
    fake_trio sentinels;
};

TEST_F(reused_sentinel_address, is_ignored_if_it_was_learnt) {
    client c{sentinels.settings_without_the_third(often)};
    expect_ours_for_rounds(c, 2, 2);
    sentinels.give_third_address_away(new_primary().port());
    expect_ours_for_rounds(c, 2, 1);
    expect_ours_for_rounds(c, 0, 5);
}

TEST_F(reused_sentinel_address, is_ignored_if_other_configured_ones_answer) {
    client c{sentinels.settings(often)};
    expect_ours_for_rounds(c, 2, 2);
    sentinels.give_third_address_away(new_primary().port());
    expect_ours_for_rounds(c, 2, 5);
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_outdated_test
