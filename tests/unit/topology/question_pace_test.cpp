// When a refresh asks one more node.
#include "topology/question_pace.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace valkeyxx::topology::question_pace_test {
namespace {

using namespace std::chrono_literals;

// The looks at which another node is asked, if no answer is ever complete.
std::vector<int> looks_that_ask(int looks, const std::function<std::size_t(int look)>& arrived) {
    const question_pace::time_point start{1h};
    question_pace pace;
    pace.begin(start);
    std::vector<int> asking;
    for (int look = 1; look <= looks; ++look) {
        if (pace.asks_another(start + look * question_pace::between_looks, asking.size() + 1, arrived(look)))
            asking.push_back(look);
    }
    return asking;
}

TEST(question_pace, silent_nodes_lead_to_a_bounded_number_of_questions) {
    EXPECT_EQ(looks_that_ask(100, [](int) { return 0U; }), (std::vector{1, 2, 3, 4, 5, 6, 7}));
}

TEST(question_pace, reply_that_keeps_arriving_leads_to_ever_rarer_questions) {
    EXPECT_EQ(looks_that_ask(300, [](int look) { return 1000U * static_cast<unsigned>(look); }),
              (std::vector{20, 80, 260}));
}

TEST(question_pace, short_gap_in_a_reply_is_no_silence) {
    EXPECT_TRUE(looks_that_ask(15, [](int look) { return 1000U * static_cast<unsigned>(look / 2 + 1); }).empty());
    EXPECT_EQ(looks_that_ask(5, [](int) { return 1000U; }), (std::vector{4, 5}));
}

}  // namespace
}  // namespace valkeyxx::topology::question_pace_test
