// The model and the layout of `valkeyxx top`, with answers in orders that real servers cannot give on cue.
#include <gtest/gtest.h>

#include <random>

#include "cli/output/amounts.hpp"
#include "cli/top/model.hpp"
#include "cli/top/view.hpp"

namespace valkeyxx::cli::top::top_test {
namespace {

using texts = std::vector<std::string>;

endpoint at(std::size_t node) {
    return {"n", static_cast<std::uint16_t>(7000 + node)};
}

// The primaries, and then a replica for each. IDs are the indexes.
struct watched {
    explicit watched(std::size_t shards = 2, const endpoint& seed = at(0)) : nodes{{seed}, role::primary} {
        for (std::size_t i = 0; i < 2 * shards; ++i) {
            member& one = members.emplace_back(member{.id = std::to_string(i), .address = at(i), .epoch = 1});
            if (i >= shards) {
                one.is = role::replica;
                one.primary_id = std::to_string(i - shards);
                continue;
            }
            one.slots = {{static_cast<std::uint16_t>(slot_count * i / shards),
                          static_cast<std::uint16_t>(slot_count * (i + 1) / shards - 1)}};
        }
        reading first = answer_of(0);
        first.address = seed;
        nodes.take(first);
        for (std::size_t i = 0; i < members.size(); ++i) answer(i);
        EXPECT_EQ(update(), texts{});
    }

    [[nodiscard]] reading answer_of(std::size_t node) const {
        reading one{.address = at(node),
                    .state = condition::up,
                    .self = members[node],
                    .others = members,
                    .in_cluster = true,
                    .run_id = "first",
                    .measured = {.ops = 100 * node, .ping = 0.001, .memory = 1e6}};
        one.others.erase(one.others.begin() + static_cast<std::ptrdiff_t>(node));
        return one;
    }
    void answer(std::size_t node) { nodes.take(answer_of(node)); }
    void fail(std::size_t node, const std::string& why = "refused") {
        nodes.take({.address = at(node), .state = condition::down, .reason = why});
    }
    void promote(std::size_t node, std::size_t old) {
        members[node] = {.id = members[node].id, .address = at(node), .epoch = 9, .slots = members[old].slots};
        members[old].slots.clear();
    }

    texts update(const std::set<endpoint>& silent = {}) {
        state.update(nodes, silent, "03:00:00");
        texts all;
        for (const event& one : now().news()) all.push_back(one.text);
        return all;
    }
    [[nodiscard]] const board& now() const { return state.current(); }
    [[nodiscard]] std::string shards() const {
        std::string all;
        for (const row& one : now().rows)
            all += std::to_string(one.shard) + ":" + std::to_string(one.address.port) + " ";
        return all;
    }
    std::string screen(window size = {}, abilities of_terminal = {}) {
        std::string all;
        for (const text_line& one : layout.lay_out(now(), size)) all += one.text(of_terminal) + "\n";
        return all;
    }
    bool shows(const std::string& text, window size = {}) { return screen(size).find(text) != std::string::npos; }

    std::vector<member> members;
    membership nodes;
    model state{"test"};
    view layout;
};

TEST(top_summary, says_that_no_node_is_a_primary_although_all_are_up) {
    board shown{.rows = {{.is = role::replica, .state = condition::up},
                         {.shard = 1, .is_in_shard = false, .is = role::sentinel, .state = condition::up}}};
    EXPECT_TRUE(view{}.lay_out(shown, {20, 4}).front().text({}).starts_with("no primary"));
    shown.rows.front().is = role::primary;
    EXPECT_FALSE(shown.lacks_primary());
}

TEST(top_model, a_failover_is_one_event_and_the_old_primary_stays_in_its_shard) {
    watched top;
    const reading outdated = top.answer_of(0);
    top.fail(0);
    EXPECT_EQ(top.update(), texts{"n:7000 is down: refused"});
    EXPECT_EQ(top.now().served_slots, 8192);
    top.promote(2, 0);
    top.answer(2);
    EXPECT_EQ(top.update(), texts{"failover: n:7002 has replaced n:7000"});
    top.nodes.take(outdated);  // it comes back, and still claims its slots
    EXPECT_EQ(top.update(), texts{"n:7000 is up"});
    EXPECT_EQ(top.shards(), "0:7002 0:7000 1:7001 1:7003 ");
    EXPECT_EQ(top.now().served_slots, 16384);
}

TEST(top_model, a_primary_that_was_replaced_before_the_start_is_no_shard) {
    watched top;
    top.fail(0);
    top.promote(2, 0);
    top.answer(2);
    top.state = model{"later"};
    top.update();
    EXPECT_TRUE(top.shows("\n- n:7000")) << top.screen();
}

TEST(top_model, the_old_primary_may_report_a_failover_first) {
    watched top;
    top.promote(2, 0);
    top.members[0].is = role::replica;
    top.members[0].primary_id = "2";
    top.answer(0);
    EXPECT_EQ(top.update(), texts{"n:7000 is now a replica of n:7002"});
    EXPECT_EQ(top.shards(), "0:7000 0:7002 1:7001 1:7003 ");
    top.answer(2);
    EXPECT_EQ(top.update(), texts{"failover: n:7002 has replaced n:7000"});
}

TEST(top_model, a_move_that_is_given_up_moves_no_slot) {
    watched top;
    reading source = top.answer_of(0);
    source.open_slots = {{5, {"0", "1"}}, {6, {"0", "1"}}};
    top.nodes.take(source);
    EXPECT_EQ(top.update(), texts{"slots 5-6 moving from n:7000 to n:7001"});
    top.fail(0);
    top.update();
    EXPECT_EQ(top.now().open_slots, 2);
    top.answer(0);
    EXPECT_EQ(top.update(), (texts{"n:7000 is up", "slots 5-6 no longer moving from n:7000 to n:7001"}));
}

TEST(top_model, a_silent_node_has_no_figures_and_serves_no_slots) {
    watched top;
    EXPECT_EQ(top.update({at(0)}), texts{"n:7000 is silent"});
    EXPECT_FALSE(top.now().rows[0].now().memory);
    EXPECT_EQ(top.now().served_slots, 8192);
}

TEST(top_model, a_node_of_another_cluster_is_not_believed) {
    watched top;
    reading stranger = watched{5}.answer_of(9);
    stranger.address = at(1);
    top.nodes.take(stranger);
    EXPECT_EQ(top.update(), texts{"n:7001 has a wrong address: another node answers there"});
    EXPECT_EQ(top.nodes.addresses().size(), 4U);
}

TEST(top_model, the_seed_may_be_reset_and_forgotten) {
    watched top{2, at(0)};
    reading alone = top.answer_of(0);
    alone.others.clear();
    top.nodes.take(alone);
    EXPECT_EQ(top.update(), texts{});
    reading rest = top.answer_of(1);
    rest.others.erase(rest.others.begin());
    top.nodes.take(rest);
    top.nodes.take(alone);
    EXPECT_EQ(top.update(), texts{"n:7000 has left"});
}

TEST(top_model, a_node_that_answers_only_at_the_address_of_the_url_is_read_there_but_serves_no_slots) {
    watched top{2, {"tunnel", 1}};
    top.fail(0);
    EXPECT_EQ(top.update(), texts{}) << "it may have ended since its answer at the other address";
    top.fail(0);
    EXPECT_EQ(top.update(), texts{"n:7000 has a wrong address: the node answers only at tunnel:1"});
    EXPECT_TRUE(top.now().rows[0].now().memory);
    EXPECT_EQ(top.now().served_slots, 8192);
    top.answer(0);
    EXPECT_EQ(top.update(), texts{"n:7000 is up"});
}

TEST(top_model, a_node_with_two_addresses_that_ends_and_starts_has_no_wrong_one) {
    const endpoint alias{"alias", 1};
    watched top{2, alias};
    top.fail(0);
    top.nodes.take({.address = alias, .state = condition::down});
    top.fail(0);
    EXPECT_EQ(top.update(), texts{"n:7000 is down: refused"});
    reading back = top.answer_of(0);
    back.address = alias;
    top.nodes.take(back);
    top.fail(0);
    EXPECT_EQ(top.update(), texts{"n:7000 is up"});
}

TEST(top_model, operations_are_counted_between_answers_but_not_across_a_restart) {
    watched top;
    reading one = top.answer_of(0);
    const auto rate_after = [&](double commands) {
        one.commands = commands;
        one.at += std::chrono::seconds{2};
        top.nodes.take(one);
        top.update();
        return top.now().rows[0].now().ops;
    };
    EXPECT_EQ(rate_after(1000), 0);
    EXPECT_EQ(rate_after(1500), 250);
    one.run_id = "second";
    EXPECT_EQ(rate_after(9000), 0);
    EXPECT_EQ(top.now().events.back().text, "n:7000 has restarted");
}

TEST(top_view, fills_any_window_after_any_keys_and_names_stay_text) {
    const texts keys{"j", "k", " ", "b", "g", "G", "s", "e", "\x1b", "\x1b[", "6~", "\xff"};
    std::mt19937 random{1};
    for (const std::size_t shards : {1U, 50U}) {
        watched top{shards};
        top.members[1].address.host = "\x1b]0;\a\xc2\x9b日本" + std::string(200, 'x');
        top.answer(0);
        top.fail(0, "\x1b[2J\r\n" + std::string(300, '\1'));
        top.update();
        for (int i = 0; i < 150; ++i) {
            top.layout.press(keys[random() % keys.size()]);
            const window size{1 + static_cast<int>(random() % 200), 1 + i % 30};
            const auto lines = top.layout.lay_out(top.now(), size);
            ASSERT_EQ(std::ssize(lines), size.lines);
            for (const text_line& one : lines) {
                ASSERT_LE(std::ssize(one.text()), size.columns);
                ASSERT_EQ(one.text(), ascii_text(one.text()));
            }
        }
    }
}

TEST(top_view, of_100_nodes_those_with_problems_come_first_and_keys_reach_the_rest) {
    watched top{50};
    EXPECT_FALSE(top.shows("n:7040"));
    top.fail(90);
    top.update();
    EXPECT_TRUE(top.shows("n:7040") && top.shows("n:7090 is down") && top.shows("1-13 of 100")) << top.screen();
    top.layout.press("\x1b[");
    top.layout.press("6~\x1bOB");
    EXPECT_TRUE(top.shows("15-27 of 100"));
    top.layout.press("G");
    EXPECT_TRUE(top.shows("n:7099") && top.shows("88-100 of 100"));
    top.layout.press("s");
    EXPECT_TRUE(top.shows("n:7099") && top.shows("1-13 of 100"));
    EXPECT_FALSE(top.layout.press("\x1bq"));
}

TEST(top_view, a_small_window_keeps_the_nodes_and_their_state) {
    watched top;
    top.fail(3);
    top.update();
    EXPECT_EQ(top.screen({20, 4}), "3 of 4 nodes ok\n# node   state\n1 n:7001 up\n  n:7003 down\n");
}

TEST(top_view, plots_share_a_scale_and_have_gaps) {
    watched top;
    top.update({at(3)});
    top.update();
    const std::string screen = top.screen({}, {.utf8 = true});
    for (const char* plot : {"▇ ▇", "▅▅▅", "▃▃▃"}) EXPECT_NE(screen.find(plot), screen.npos) << screen;
    EXPECT_TRUE(top.shows("# #"));
}

TEST(amounts, have_three_digits) {
    EXPECT_EQ((texts{short_count(0), short_count(999.4), short_count(999.6), short_count(12345), short_bytes(1000),
                     short_bytes(1.5 * 1024 * 1024), short_time(85e-6), short_time(3600)}),
              (texts{"0", "999", "1k", "12.3k", "0.98K", "1.5M", "85us", "3600s"}));
}

}  // namespace
}  // namespace valkeyxx::cli::top::top_test
