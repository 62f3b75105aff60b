// Which commands belong on the node in the URL.
#include "cli/connection/node_choice.hpp"

#include <gtest/gtest.h>

#include <string_view>
#include <vector>

#include "command_core/table.hpp"
#include "routing/fanout/fanout.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::testing::node_choice_test {

namespace {

TEST(node_choice, knows_what_the_library_sends_to_several_nodes) {
    for (const listed_command& listed : command_table()) {
        std::vector<std::string_view> words{listed.name.substr(0, listed.name.find(' '))};
        if (listed.words == 2) words.push_back(listed.name.substr(words[0].size() + 1));
        if (cli::waits_for_replicas(words[0])) continue;  // the program sends them to each primary itself
        const auto to = routing::spread_of(encoded_command{words}.facts());
        const auto group = cli::implied_nodes(words).value_or(on_default_node()).to();
        EXPECT_EQ(group == target::where::all_primaries,
                  to == routing::spread::primaries || to == routing::spread::running)
            << listed.name;
        EXPECT_EQ(group == target::where::all_nodes, to == routing::spread::nodes) << listed.name;
        if (listed.reach == command_reach::all_servers || listed.reach == command_reach::running_script) {
            EXPECT_TRUE(cli::may_be_copied_to_replicas(words[0])) << listed.name;
        }
    }
}

}  // namespace

}  // namespace valkeyxx::testing::node_choice_test
