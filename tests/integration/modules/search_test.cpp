// Search on a real server.
#include <gtest/gtest.h>

#include <set>

#include "module_servers.hpp"

#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/search.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/structures.hpp>

namespace valkeyxx::testing::search_test {
namespace {

struct film {
    int year = 0;
    std::optional<std::string> genre;
};
BOOST_DESCRIBE_STRUCT(film, (), (year, genre))

using namespace commands;
using keys = std::set<std::string>;

struct searches : module_test {
    void SetUp() override { VALKEYXX_NEEDS_COMMAND("FT._LIST"); }
    void TearDown() override {
        if (has_command("FT._LIST") && !c.execute(ft_list()).empty()) c.execute(ft_dropindex("films"));
    }

    void add_films() {
        c.execute(ft_create("films", {.prefixes = {"f"}}, {search::tag_field{"genre"}, search::numeric_field{"year"}}));
        c.execute(hset("f1", "genre", "horror,space", "year", 1979));
        c.execute(hset("f2", "genre", "space", "year", 1968));
        c.execute(hset("f3", "genre", "comedy", "year", 1959));
    }

    keys found(const search::query& what) {
        keys all;
        for (const auto& hit : c.execute(ft_search("films", what)).hits) all.insert(hit.key);
        return all;
    }

    template <class Number>
    void find_nearest(search::vector_type type) {
        const search::vector_field place{
            .name = "place", .dimensions = 2, .distance = search::metric::euclidean, .type = type};
        c.execute(ft_create("films", {.prefixes = {"f"}}, {place}));
        for (int i = 0; i < 15; ++i) {
            const std::array<Number, 2> vector{static_cast<Number>(i), 1};
            c.execute(hset("f" + std::to_string(i), "__user_score", -i, "place", search::vector_bytes(vector)));
        }
        const auto twelve = ft_search("films", search::nearest("place", std::array<Number, 2>{3.25, 1}, 12),
                                      {.all_shards = !on_kvrocks()});
        const auto in = [&](auto several) {
            several.add(ping());
            const auto second = several.add(twelve);
            return c.execute(several)[second].value().hits;
        };
        for (const auto& hits : {c.execute(twelve).hits, in(pipeline{}), in(transaction{})}) {
            ASSERT_EQ(hits.size(), 12U);
            EXPECT_EQ(hits[0].key + hits[1].key + hits[2].key, "f3f4f2");
            EXPECT_EQ(hits[0].distance.has_value(), !on_kvrocks());
        }
        c.execute(hdel("f0", "__user_score"));  // the order of several fields differs from reply to reply
        const auto untyped =
            ft_search("films", search::nearest("place", std::array<Number, 2>{}, 1)).template as<value>();
        EXPECT_EQ(to_json(c.execute(untyped)).find(R"("__place_score")") != std::string::npos, !on_kvrocks());
        const auto typed = ft_search("films", search::nearest("place", std::array<Number, 2>{}, 1));
        pipeline batch;
        batch.add(typed);
        EXPECT_EQ(to_json(c.execute(batch).reply(0)), to_json(c.execute(untyped)));
        std::string visited;
        c.visit(typed, [&](reply_view reply) { visited = to_json(reply); }).value();
        EXPECT_EQ(visited.find(R"("__place_score")") != std::string::npos, !on_kvrocks());
    }
};
INSTANTIATE_TEST_SUITE_P(resp, searches, ::testing::Values(2, 3));

TEST_P(searches, an_index_exists_until_it_is_dropped) {
    add_films();
    EXPECT_EQ(c.execute(ft_list()), std::vector<std::string>{"films"});
    EXPECT_EQ(c.execute(ft_info("films")).name, "films");
    EXPECT_EQ(c.execute(raw("FT.SEARCH", "films", "@genre:{comedy}"))[1].text(), "f3");
    c.execute(ft_dropindex("films"));
    EXPECT_EQ(c.try_execute(ft_search("films", {})).error(), errc::server_error);
}

TEST_P(searches, filters_combine) {
    add_films();
    const auto space = search::tag("genre", "Space");
    EXPECT_EQ(found(search::at_least("year", 0)), (keys{"f1", "f2", "f3"}));
    EXPECT_EQ(found(search::tag("genre", {"horror", "comedy"})), (keys{"f1", "f3"}));
    EXPECT_EQ(found(search::between("year", 1959, 1968)), (keys{"f2", "f3"}));
    EXPECT_EQ(found(space && (search::above("year", 1968) || search::below("year", 1968))), keys{"f1"});
    EXPECT_EQ(found(!space && search::at_most("year", 1e9)), keys{"f3"});
    EXPECT_EQ(found(search::tag("genre", "")), keys{});
}

TEST_P(searches, hits_are_sorted_paged_and_read_by_name) {
    add_films();
    const search::options page{.sort_by = "year", .order = sort_order::descending, .offset = 2};
    const auto hits = c.execute(ft_search<film>("films", search::at_least("year", 0), page)).hits;
    ASSERT_EQ(hits.size(), 1U);
    EXPECT_EQ(hits[0].document.year, 1959);
    const search::options only_year{.fields = {"year"}};
    EXPECT_EQ(c.execute(ft_search("films", search::below("year", 1960), only_year)).hits.at(0).document.size(), 1U);
}

TEST_P(searches, a_tag_with_any_punctuation_finds_only_itself) {
    add_films();
    std::vector<std::string> tags{"x} | @genre:{space", "$vector", "a=>b", "a\\", "é"};
    for (char sign = ' '; sign <= '~'; ++sign) {
        if (sign != ',') tags.push_back(std::string{"space"} + sign + "comedy");
    }
    for (const std::string& tag : tags) {
        c.execute(hset("f4", "genre", tag));
        EXPECT_EQ(found(search::tag("genre", tag)), keys{"f4"}) << tag;
    }
}

TEST_P(searches, the_nearest_vectors_come_first) {
    if (on_kvrocks()) return find_nearest<double>(search::vector_type::float64);
    find_nearest<float>(search::vector_type::float32);
}

TEST_P(searches, json_documents_are_indexed) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    c.execute(ft_create("films", {search::key_type::json, {"f"}},
                        {search::numeric_field{"year", on_kvrocks() ? "year" : ""}}));
    c.execute(json_set("f1", R"({"year":1979})"));
    c.execute(json_set("f2", R"({"year":1968})"));
    EXPECT_EQ(found(search::at_least("year", 1979)), keys{"f1"});
}

TEST_P(searches, the_filter_of_all_documents_finds_them_or_is_refused) {
    add_films();
    const auto all = c.try_execute(ft_search("films", {}));
    EXPECT_TRUE(all ? all->hits.size() == 3 : !on_kvrocks() && all.error() == errc::server_error);
}

TEST_P(searches, the_nearest_can_be_filtered_paged_and_sorted) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no filter for vectors";
    for (const auto algorithm : {search::vector_algorithm::hnsw, search::vector_algorithm::flat}) {
        const search::vector_field place{.name = "place",
                                         .source = "the place",
                                         .dimensions = 1,
                                         .distance = search::metric::euclidean,
                                         .algorithm = algorithm};
        c.execute(ft_create("films", {.prefixes = {"f"}}, {place, search::numeric_field{"year"}}));
        for (int i = 0; i < 9; ++i) {
            c.execute(hset("f" + std::to_string(i), "year", i, "the place",
                           search::vector_bytes(std::array{static_cast<float>(i)})));
        }
        auto what = search::nearest("place", std::array{3.25F}, 4, search::above("year", 1));
        if (algorithm == search::vector_algorithm::hnsw) what.ef_runtime = 50;
        const auto years = [&](const search::options& how) {
            std::string all;
            for (const auto& hit : c.execute(ft_search<film>("films", what, how).apart()).hits) {
                all += std::to_string(hit.document.year);
                EXPECT_EQ(hit.distance, (hit.document.year - 3.25) * (hit.document.year - 3.25));
            }
            return all;
        };
        EXPECT_EQ(years({.timeout = std::chrono::seconds{30}}), "3425");
        EXPECT_EQ(years({.fields = {"year"}, .offset = 1, .limit = 2}), "42");
        EXPECT_EQ(years({.sort_by = "year", .order = sort_order::descending}), "5432");
        const auto own = raw<search::results<film>>("FT.SEARCH", "films", "*=>[KNN 4 @place $v]", "SORTBY", "year",
                                                    "DESC", "PARAMS", 2, "v", what.vector, "DIALECT", 2);
        EXPECT_EQ(c.execute(own).hits.at(0).key, "f5");
        EXPECT_EQ(c.execute(ft_search_keys("films", what)).keys, (std::vector<std::string>{"f3", "f4", "f2", "f5"}));
        c.execute(ft_dropindex("films"));
    }
}

TEST_P(searches, a_json_member_that_is_not_indexed_is_returned_for_its_path) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no hits with fields that are not indexed";
    c.execute(ft_create("films", {search::key_type::json, {"f"}}, {search::numeric_field{"year"}}));
    const std::string whole = R"({"year":1979,"genre":"horror"})";
    c.execute(json_set("f1", whole));
    const auto all = search::at_least("year", 0);
    const search::options by_path{.fields = {"year", "$.genre"}};
    EXPECT_EQ(c.execute(ft_search("films", all, by_path)).hits.at(0).document.at("$.genre"), "horror");
    EXPECT_EQ(c.execute(ft_search<film>("films", all, by_path)).hits.at(0).document.genre, "horror");
    EXPECT_FALSE(c.execute(ft_search<film>("films", all, {.fields = {"year", "genre"}})).hits.at(0).document.genre);
    EXPECT_EQ(c.execute(ft_search<std::string>("films", all)).hits.at(0).document, whole);
}

TEST_P(searches, chosen_fields_keep_all_their_digits) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no choice of fields for vectors";
    c.execute(ft_create("films", {},
                        {search::vector_field{.name = "place", .dimensions = 1}, search::numeric_field{"year"}}));
    const std::array place{1.0F};
    c.execute(hset("f1", "year", 123456789, "place", search::vector_bytes(place)));
    for (const auto& what : {search::query{search::at_least("year", 0)}, search::nearest("place", place, 1)}) {
        EXPECT_EQ(c.execute(ft_search<film>("films", what, {.fields = {"year"}})).hits.at(0).document.year, 123456789);
    }
}

TEST_P(searches, tags_in_json_are_one_string) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no such limit for tags";
    c.execute(ft_create("films", {search::key_type::json, {"f"}}, {search::tag_field{"genre"}}));
    c.execute(json_set("f1", R"({"genre":"horror,space"})"));
    c.execute(json_set("f2", R"({"genre":["horror","space"]})"));
    EXPECT_EQ(found(search::tag("genre", "space")), keys{"f1"});
}

TEST_P(searches, a_stored_field_with_the_name_of_a_distance_does_not_change_the_order) {
    c.execute(ft_create("films", {.prefixes = {"f"}}, {search::numeric_field{"__my_score"}}));
    c.execute(hset("f1", "__my_score", 1));
    c.execute(hset("f2", "__my_score", 2));
    const search::options best{.sort_by = "__my_score", .order = sort_order::descending};
    EXPECT_EQ(c.execute(ft_search("films", search::above("__my_score", 0), best)).hits.at(0).key, "f2");
}

}  // namespace
}  // namespace valkeyxx::testing::search_test
