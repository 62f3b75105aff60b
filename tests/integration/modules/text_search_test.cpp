// Queries for words on a real server.
#include <gtest/gtest.h>

#include <algorithm>

#include "module_servers.hpp"

#include <valkeyxx/modules/search.hpp>

namespace valkeyxx::testing::text_search_test {
namespace {

using namespace commands;

struct text_search : module_test {
    void add(const char* key, const char* plot) {
        // RediSearch 1, which Debian has, does not index ordinary writes.
        c.execute(has_command("FT._LIST") ? raw("HSET", key, "plot", plot)
                                          : raw("FT.ADD", "plots", key, 1, "FIELDS", "plot", plot));
    }

    std::string found(const search::filter& what) {
        std::string all;
        for (const std::string& key : c.execute(ft_search_keys("plots", what)).keys) all += key;
        std::ranges::sort(all);
        return all;
    }
};
INSTANTIATE_TEST_SUITE_P(resp, text_search, ::testing::Values(2, 3));

TEST_P(text_search, finds_words_phrases_and_prefixes) {
    VALKEYXX_NEEDS_COMMAND("FT.SEARCH");
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no text fields";
    c.execute(ft_create("plots", {}, {search::text_field{"plot"}}));
    add("1", "The red fox in the snow");
    add("2", "A fox, red with anger");
    add("3", "Snowmen");
    EXPECT_EQ(found(search::words("plot", "the Red fox")), "12");
    EXPECT_EQ(found(search::words("", "fox) | -(anger")), "2");
    EXPECT_EQ(found(search::phrase("plot", "red fox")), "1");
    EXPECT_EQ(found(search::phrase("plot", "fox in the snow")), "1");
    EXPECT_EQ(found(search::phrase("plot", "fox snow") && search::words("plot", "red")), "1");
    EXPECT_EQ(found(search::prefix("plot", "sno")), "13");
    EXPECT_EQ(found(search::words("plot", "fox") && !search::words("plot", "snow")), "2");
    EXPECT_EQ(found(search::words("plot", "*")), "");
    EXPECT_EQ(c.execute(ft_info("plots")).documents, 3);
    if (has_command("FT.DROPINDEX")) c.execute(ft_dropindex("plots"));
}

TEST_P(text_search, a_default_stop_word_counts_if_the_index_keeps_it) {
    VALKEYXX_NEEDS_COMMAND("FT.SEARCH");
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no text fields";
    c.execute(raw("FT.CREATE", "plots", "STOPWORDS", 1, "red", "SCHEMA", "plot", "TEXT"));
    add("1", "The fox");
    add("2", "A fox");
    EXPECT_EQ(found(search::words("plot", "the fox")), "1");
    EXPECT_EQ(found(search::prefix("plot", "a fo")), "2");
    if (has_command("FT.DROPINDEX")) c.execute(ft_dropindex("plots"));
}

}  // namespace
}  // namespace valkeyxx::testing::text_search_test
