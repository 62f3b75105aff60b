// Queries, requests and replies of Search.
#include <gtest/gtest.h>

#include <cmath>

#include "exchange.hpp"

#include <valkeyxx/modules/search.hpp>

namespace valkeyxx::testing::search_wire_test {
namespace {

using namespace commands;
using namespace search;

constexpr std::array point{12.078431F};  // its bytes are AAAA

TEST(search_wire, filters_keep_their_grouping) {
    EXPECT_EQ((!tag("t", {"a", "b"}) && (above("n", 1) || at_most("n", -0.5))).text(),
              "((-(@t:{a|b})) ((@n:[(1 +inf])|(@n:[-inf -0.5])))");
    EXPECT_EQ((filter{} && below("n", 2)).text(), "(@n:[-inf (2])");
    EXPECT_EQ((filter{} || at_least("n", 2)).text(), "*");
    EXPECT_EQ(between("n", 1e-7, 1e9).text(), "(@n:[0.0000001 1000000000])");
    EXPECT_TRUE(at_most("n", -std::numeric_limits<double>::denorm_min()).text().ends_with("005])"));
}

TEST(search_wire, the_text_of_a_user_is_no_syntax) {
    EXPECT_EQ(tag("t", R"( a}|@b:{é =>$\ )").text(), R"((@t:{a\}\|\@b\:\{é\ \=\>\$\\}))");
    EXPECT_EQ(words("t", "The red)|-@x:%fox*").text(), "(@t:red @t:x @t:fox @t:The)");
    EXPECT_EQ(words("", "red=>[fox]").text(), "(red fox)");
    EXPECT_EQ(phrase("t", R"(red" | "fox\)").text(), R"(((@t:"red fox")|(@t:"red fox")))");
    EXPECT_EQ(prefix("t", "*red the").text(), "(@t:red)");
    EXPECT_EQ(prefix("t", "in the").text(), "(@t:the* @t:in)");
    EXPECT_EQ(prefix("t", "`red` fo").text(), "(@t:`red` @t:fo*)");
}

TEST(search_wire, sorts_only_whole_documents_and_can_do_without_some_shards) {
    const search::options sorted{.sort_by = "year"};
    const search::options with_fields{.fields = {"genre"}, .sort_by = "year"};
    const search::options partial{.all_shards = false};
    VALKEYXX_EXPECT_REFUSED(ft_search_keys("i", {}, sorted));
    VALKEYXX_EXPECT_REFUSED(ft_search("i", {}, with_fields));
    EXPECT_EQ(sent(ft_search("i", {}, partial)), "FT.SEARCH i * LIMIT 0 10");
}

TEST(search_wire, empty_input_matches_nothing) {
    EXPECT_EQ(tag("t", " ").text(), "((@t:{x}) (-(@t:{x})))");
    EXPECT_EQ(tag("t", std::vector<std::string>{}).text(), tag("t", "").text());
    EXPECT_EQ(between("n", 2, 1).text(), "((@n:[2 +inf]) (@n:[-inf 1]))");
    EXPECT_EQ(prefix("t", "*").text(), "((@t:x) (-(@t:x)))");
}

TEST(search_wire, what_cannot_be_escaped_is_refused) {
    for (const char* text : {"ab*", "ab* ", "a\nb"}) VALKEYXX_EXPECT_REFUSED(tag("t", text));
    VALKEYXX_EXPECT_REFUSED(tag("t:{a}|@t", "b"));
    VALKEYXX_EXPECT_REFUSED(at_least("n", std::nan("")));
    VALKEYXX_EXPECT_REFUSED(!filter{});
    VALKEYXX_EXPECT_REFUSED(nearest("v", point, 0));
    VALKEYXX_EXPECT_REFUSED(nearest("v]", point, 1));
    VALKEYXX_EXPECT_REFUSED(vector_bytes(std::vector<float>{}));
    VALKEYXX_EXPECT_REFUSED(vector_bytes(std::array{HUGE_VAL}));
    VALKEYXX_EXPECT_REFUSED(ft_search("i", {}, {.offset = -1}));
    VALKEYXX_EXPECT_REFUSED(ft_search("i", {}, {.fields = {"a", "as", "b"}}));
    VALKEYXX_EXPECT_REFUSED(ft_create("i", {}, {vector_field{"v"}}));
    VALKEYXX_EXPECT_REFUSED(ft_create("i", {}, {tag_field{"$.a"}}));
}

TEST(search_wire, vectors_are_little_endian) {
    EXPECT_EQ(vector_bytes(std::array{0.0F, 1.0F}), std::string("\0\0\0\0\0\0\x80\x3f", 8));
    EXPECT_EQ(vector_bytes(std::array{1.0}), std::string("\0\0\0\0\0\0\xf0\x3f", 8));
}

TEST(search_wire, indexes_have_the_documented_syntax) {
    EXPECT_EQ(
        sent(ft_create("i", {.prefixes = {"a", "b"}}, {text_field{"t", "", false}, tag_field{"g", "g-1", ';', true}})),
        "FT.CREATE i PREFIX 2 a b SCHEMA t TEXT NOSTEM g-1 AS g TAG SEPARATOR ; CASESENSITIVE");
    EXPECT_EQ(sent(ft_create("i", {key_type::json}, {numeric_field{"n"}, text_field{"t", "$.a.t"}})),
              "FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC $.a.t AS t TEXT");
    EXPECT_EQ(sent(ft_create("i", {}, {vector_field{.name = "v", .dimensions = 3, .m = 4, .ef_construction = 9}})),
              "FT.CREATE i SCHEMA v VECTOR HNSW 10 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE M 4 EF_CONSTRUCTION 9");
    const vector_field flat{"v", "", 2, metric::inner_product, vector_type::float64, vector_algorithm::flat};
    EXPECT_EQ(sent(ft_create("i", {}, {flat})),
              "FT.CREATE i SCHEMA v VECTOR FLAT 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP");
    EXPECT_EQ(sent(ft_dropindex("i")), "FT.DROPINDEX i");
    EXPECT_EQ(sent(ft_info("i")), "FT.INFO i");
    EXPECT_EQ(sent(ft_list()), "FT._LIST");
}

TEST(search_wire, searches_have_the_documented_syntax) {
    EXPECT_EQ(sent(ft_search_keys("i", {})), "FT.SEARCH i * NOCONTENT LIMIT 0 10 ALLSHARDS");
    EXPECT_EQ(sent(ft_search("i", tag("t", "a"), {{}, "n", sort_order::descending, 5, 2, std::chrono::seconds{1}})),
              "FT.SEARCH i (@t:{a}) SORTBY n DESC LIMIT 5 2 TIMEOUT 1000 ALLSHARDS");
    query near = nearest("v", point, 20, tag("t", "a"));
    near.ef_runtime = 50;
    EXPECT_EQ(sent(ft_search("i", near, {.fields = {"a"}})),
              "FT.SEARCH i <(@t:{a})=>[KNN 20 @v $vector EF_RUNTIME 50]> "
              "RETURN 2 __v_score a LIMIT 0 20 "
              "PARAMS 2 vector AAAA DIALECT 2 ALLSHARDS");
}

TEST(search_wire, hits_are_read_from_arrays_and_maps) {
    const auto fields = array({bulk("__v_score"), bulk("0.25"), bulk("color"), bulk("blue")});
    const auto hit = as_map(array({bulk("id"), bulk("k"), bulk("extra_attributes"), as_map(fields)}));
    for (const std::string& reply :
         {array({integer(7), bulk("expired"), nil(), bulk("k"), fields}),
          as_map(array({bulk("results"), array({hit}), bulk("total_results"), integer(7)}))}) {
        const auto found = answered(ft_search("i", {}), reply).value();
        EXPECT_EQ(found.total, 7);
        ASSERT_EQ(found.hits.size(), 1U);
        EXPECT_EQ(found.hits[0].key, "k");
        EXPECT_EQ(found.hits[0].distance, 0.25);
        EXPECT_EQ(found.hits[0].document.at("color"), "blue");
    }
    EXPECT_EQ(answered(ft_search_keys("i", {}), array({integer(3), bulk("a"), bulk("b")})).value().keys,
              (std::vector<std::string>{"a", "b"}));
}

TEST(search_wire, a_warning_of_the_server_fails_the_search) {
    const auto with = [](const std::string& warnings) {
        return as_map(
            array({bulk("results"), array({}), bulk("total_results"), integer(0), bulk("warning"), warnings}));
    };
    const std::string late = with(array({"+Timeout limit was reached\r\n"}));
    EXPECT_TRUE(answered(ft_search("i", {}), late).error().text().ends_with("Timeout limit was reached"));
    EXPECT_EQ(answered(ft_search_keys("i", {}), late).error(), errc::unexpected_reply);
    EXPECT_TRUE(answered(ft_search("i", {}), with(array({}))));
}

TEST(search_wire, a_first_page_without_the_field_to_sort_by_is_an_error) {
    const auto with = [](const char* field) {
        return array({integer(2), bulk("a"), array({bulk(field), bulk("2")}), bulk("b"), array({})});
    };
    for (const query& what : {query{}, nearest("v", point, 2)}) {
        EXPECT_EQ(answered(ft_search("i", what, {.sort_by = "year"}), with("made")).error(), errc::unexpected_reply);
        EXPECT_TRUE(answered(ft_search("i", what, {.sort_by = "year"}), with("year")));
        EXPECT_TRUE(answered(ft_search("i", what, {.sort_by = "year"}), with("$")));
        EXPECT_TRUE(answered(ft_search("i", what, {.sort_by = "year", .offset = 10}), with("made")));
    }
}

TEST(search_wire, a_whole_json_document_is_read_from_its_text) {
    const auto reply = array({integer(1), bulk("k"), array({bulk("$"), bulk("{}")})});
    EXPECT_EQ(answered(ft_search<std::string>("i", {}), reply).value().hits.at(0).document, "{}");
    EXPECT_EQ(answered(ft_search("i", {}), reply).value().hits.at(0).document.at("$"), "{}");
    EXPECT_TRUE(answered(ft_search<int>("i", {}), reply).error().text().starts_with("hit 1: "));
}

TEST(search_wire, other_replies_are_errors) {
    const auto one = integer(1);
    for (const std::string& reply :
         {nil(), array({}), array({bulk("k")}), array({one, bulk("k")}), array({one, one, array({})}),
          array({one, bulk("k"), bulk("l")}), array({one, bulk("k"), array({one})}),
          as_map(array({bulk("total_results"), one}))}) {
        EXPECT_EQ(answered(ft_search("i", {}), reply).error(), errc::unexpected_reply) << reply;
    }
}

TEST(search_wire, the_description_of_an_index_is_read_by_name) {
    const auto fields = array({"+index_name\r\n", "+i\r\n", "+attributes\r\n", array({}), "+num_docs\r\n", ",5\r\n",
                               "+hash_indexing_failures\r\n", integer(2), "+backfill_in_progress\r\n", bulk("1")});
    for (const std::string& reply : {fields, as_map(fields)}) {
        const index_info info = answered(ft_info("i"), reply).value();
        EXPECT_EQ(std::tuple(info.name, info.documents, info.failures, info.backfilling), std::tuple("i", 5, 2, true));
    }
}

TEST(search_wire, the_nearest_come_first_unless_another_order_is_asked_for) {
    const auto keys_of = [](const auto& asked) {
        const auto at = [](const char* distance) {
            return array({bulk("__v_score"), bulk(distance), bulk("year"), bulk("1")});
        };
        const auto reply = array({integer(3), bulk("c"), at("nan"), bulk("b"), at("10"), bulk("a"), at("9")});
        const auto found = answered(asked, reply).value();
        std::string all;
        for (const auto& hit : found.hits) all += hit.key + hit.document.at("__v_score");
        return all;
    };
    EXPECT_EQ(keys_of(ft_search("i", nearest("v", point, 3))), "a9b10cnan");
    EXPECT_EQ(keys_of(ft_search("i", nearest("v", std::array{1.0}, 3))), "a9b10cnan");
    EXPECT_EQ(keys_of(ft_search("i", nearest("v", point, 3), {.sort_by = "year"})), "cnanb10a9");
    EXPECT_EQ(keys_of(ft_search("i", {})), "cnanb10a9");
    EXPECT_EQ(sent(ft_search_keys("i", nearest("v", point, 3), {.sort_by = "__v_score"})),
              "FT.SEARCH i <*=>[KNN 3 @v $vector]> NOCONTENT SORTBY __v_score ASC "
              "LIMIT 0 3 PARAMS 2 vector AAAA DIALECT 2 ALLSHARDS");
}

TEST(search_wire, only_the_score_of_the_vector_field_is_the_distance) {
    query near = nearest("v", point, 2, tag("w", "=>[KNN 1 @w $vector]"));
    near.ef_runtime = 5;
    near.vector = "@w  ";
    for (const char* stored : {"__w_score", "__vv_score", "__V_score", "__v_score_score", "___score", "__score"}) {
        SCOPED_TRACE(stored);
        const auto without = [&](const char* number) { return array({bulk(stored), bulk(number)}); };
        const auto reply = array({integer(2), bulk("a"), without("2"), bulk("b"), without("1")});
        const auto first = answered(ft_search("@w i", near), reply).value().hits.at(0);
        EXPECT_EQ(first.key, "a");
        EXPECT_EQ(first.distance, std::nullopt);

        const auto both =
            array({integer(1), bulk("a"), array({bulk(stored), bulk("2"), bulk("__v_score"), bulk("7")})});
        for (const char* sort_by : {"", "year"}) {
            EXPECT_EQ(answered(ft_search("i", near, {.sort_by = sort_by}), both).value().hits.at(0).distance, 7);
        }
    }
}

}  // namespace
}  // namespace valkeyxx::testing::search_wire_test
