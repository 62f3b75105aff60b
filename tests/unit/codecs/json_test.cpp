// Both JSON codecs read what they write, and refuse the rest.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include <boost/json/src.hpp>

#include <valkeyxx/aggregates.hpp>
#include <valkeyxx/codecs/boost_json.hpp>
#include <valkeyxx/codecs/nlohmann_json.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/structures.hpp>

namespace valkeyxx::json_test {
namespace {

struct order {
    std::uint64_t id = 0;
    std::vector<std::string> items;
    double total = 0;

    bool operator==(const order&) const = default;
};
BOOST_DESCRIBE_STRUCT(order, (), (id, items, total))
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(order, id, items, total)

struct envelope {
    std::variant<int, boost::json::value> body;
};
BOOST_DESCRIBE_STRUCT(envelope, (), (body))

// Uses stored values as a name and as a pointer.
struct chosen {
    int number = 0;
};
void from_json(const nlohmann::json& document, chosen& to) {
    const auto& choice = document.at("choice").get_ref<const std::string&>();
    (choice.starts_with('/') ? document.at(nlohmann::json::json_pointer{choice}) : document.at(choice))
        .get_to(to.number);
}

}  // namespace
}  // namespace valkeyxx::json_test

template <>
struct valkeyxx::codec<valkeyxx::json_test::order> : boost_json_codec<json_test::order> {};
template <>
struct valkeyxx::codec<nlohmann::json> : nlohmann_json_codec<nlohmann::json> {};

namespace valkeyxx::json_test {
namespace {

using ::testing::HasSubstr;

template <class Codec>
struct json_codec : ::testing::Test {};
using both = ::testing::Types<nlohmann_json_codec<order>, boost_json_codec<order>>;
TYPED_TEST_SUITE(json_codec, both, );

TYPED_TEST(json_codec, reads_what_it_writes) {
    const order written{.id = std::numeric_limits<std::uint64_t>::max(),
                        .items = {"", "\\", "\"" + std::string(200, '['), {"\0\n", 2}, "\xc3\xa4"},
                        .total = 2.5};
    EXPECT_EQ(TypeParam::decode(TypeParam::encode(written)).value(), written);
}

TYPED_TEST(json_codec, refuses_other_values_without_quoting_them) {
    const std::string good = R"({"id":1,"items":[],"total":1})";
    ASSERT_TRUE(TypeParam::decode(good));
    for (const std::string& text : std::vector<std::string>{
             "", "\"secret", "{}", "null", R"({"id":"secret","items":[],"total":1})", good + "x", good + '\0' + "x"}) {
        const auto read = TypeParam::decode(text);
        ASSERT_FALSE(read) << text;
        EXPECT_EQ(read.error().which(), errc::unexpected_reply);
        EXPECT_THAT(read.error().text(), ::testing::Not(HasSubstr("secret")));
    }
    EXPECT_THAT(TypeParam::decode(std::string(1'000'000, '[')).error().text(), HasSubstr("128 levels"));
}

TYPED_TEST(json_codec, writes_no_number_that_json_lacks) {
    EXPECT_THROW(TypeParam::encode({.id = 1, .items = {}, .total = std::numeric_limits<double>::infinity()}),
                 exception);
}

TEST(json_codecs, write_as_many_levels_as_they_read) {
    const std::string deepest = std::string(128, '[') + std::string(128, ']');
    const auto one = from_stored<nlohmann::json>(deepest).value();
    EXPECT_EQ(to_stored(one), deepest);
    EXPECT_THROW(static_cast<void>(to_stored(nlohmann::json::array({one, 1}))), exception);

    using other_codec = boost_json_codec<boost::json::value>;
    const auto other = other_codec::decode(deepest).value();
    EXPECT_EQ(other_codec::encode(other), deepest);
    EXPECT_THROW(other_codec::encode(boost::json::array{other, 1}), exception);
}

TEST(json_codecs, write_no_string_that_they_could_not_read) {
    const order binary{.id = 1, .items = {"\xff"}};
    EXPECT_THROW(nlohmann_json_codec<order>::encode(binary), exception);
    EXPECT_EQ(decode<std::optional<order>>(value::of_text(to_stored(binary))).value(), binary);
}

TEST(json_codecs, make_a_document_one_argument_and_one_reply) {
    const auto document = nlohmann::json::array({1, 2});
    EXPECT_EQ(commands::rpush("k", document).encoded().bytes(), commands::rpush("k", "[1,2]").encoded().bytes());
    EXPECT_EQ(decode<std::optional<nlohmann::json>>(value::of_text("[1,2]")).value().value().dump(), "[1,2]");
}

constexpr std::size_t too_deep_to_copy = 200'000;

TEST(json_codecs, refuse_a_deep_nlohmann_document_before_they_copy_it) {
    const std::string text = std::string(too_deep_to_copy, '[') + std::string(too_deep_to_copy, ']');
    std::map<std::string, std::vector<std::tuple<int, nlohmann::json>>> around;
    const auto& deep = std::get<1>(around["a"].emplace_back(1, nlohmann::json::parse(text)));
    EXPECT_THROW(static_cast<void>(to_stored(deep)), exception);
    EXPECT_THROW(nlohmann_json_codec<decltype(around)>::encode(around), exception);
    EXPECT_THROW((nlohmann_json_codec<nlohmann::json, nlohmann::ordered_json>::encode(deep)), exception);
}

TEST(json_codecs, refuse_a_deep_boost_document_before_they_copy_it) {
    boost::json::monotonic_resource memory;  // with which the destructor is not recursive
    std::optional<envelope> around{std::in_place};
    auto& deep = around->body.emplace<1>(boost::json::storage_ptr{&memory});
    boost::json::value* last = &deep;
    for (std::size_t i = 0; i < too_deep_to_copy; ++i) last = &last->emplace_object()["a"];
    EXPECT_THROW(boost_json_codec<boost::json::value>::encode(deep), exception);
    EXPECT_THROW(boost_json_codec<boost::json::object>::encode(deep.as_object()), exception);
    EXPECT_THROW(boost_json_codec<decltype(around)>::encode(around), exception);
}

TYPED_TEST(json_codec, quotes_no_number_that_overflows) {
    for (const std::string& text : {std::string{"777e777"}, std::string(1'000'000, '7')}) {
        EXPECT_EQ(TypeParam::decode(text).error().text().find("777"), std::string::npos);
    }
}

TEST(json_codecs, name_a_missing_member_unless_that_is_a_stored_value) {
    using tested = nlohmann_json_codec<chosen>;
    EXPECT_THAT(tested::decode(R"({"other":{"choice":1}})").error().text(), HasSubstr("'choice' not found"));
    EXPECT_THAT(tested::decode(R"({"choice":"choice"})").error().text(), HasSubstr("must be number"));
    for (const char* text : {R"({"choice":"secret"})", R"({"choice":"/choice/secret"})"}) {
        EXPECT_THAT(tested::decode(text).error().text(), ::testing::Not(HasSubstr("secret")));
    }
}

}  // namespace
}  // namespace valkeyxx::json_test
