// The call of a script as a value: it has the digest, and shares the text.
#include <valkeyxx/script.hpp>

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "support/thrown.hpp"
#include "support/wire.hpp"

#include <valkeyxx/commands/scripting.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::script_call_test {
namespace {

using namespace std::chrono_literals;
using testing::request;

std::string with_text(const encoded_command& c) {
    std::string room;
    return std::string{detail::whole_request(c.bytes(), c.memory(), room)};
}

TEST(script_call, has_the_same_size_for_any_text) {
    const script small{"return 1"};
    const script large{std::string(1'000'000, ' ') + "return 1"};
    EXPECT_EQ(small.call({"k"}, {"a"}).encoded().bytes(), request({"EVALSHA", small.digest(), "1", "k", "a"}));
    EXPECT_EQ(large.call_ro({"k"}, {"a"}).encoded().bytes(), request({"EVALSHA_RO", large.digest(), "1", "k", "a"}));
    pipeline batch;
    batch.add(large.call({"k"}, {"a"}));
    EXPECT_GT(batch.bytes(), large.text().size());  // it may have to send the text
}

TEST(script_call, can_be_sent_with_its_text) {
    for (const std::string text : {"", "return 1", "return '\r\n$4\r\n'"}) {
        EXPECT_EQ(with_text(script{text}.call().encoded()), request({"EVAL", text, "0"}));
        EXPECT_EQ(with_text(script{text}.call_ro({"{a}1", "{a}2"}, 7, "").encoded()),
                  request({"EVAL_RO", text, "2", "{a}1", "{a}2", "7", ""}));
    }
}

TEST(script_call, is_routed_like_the_same_words_in_a_raw_command) {
    const script code{"return 1"};
    const auto expect_same = [](const auto& typed, const command<value>& words) {
        const command_facts& facts = typed.encoded().facts();
        EXPECT_EQ(facts.info, words.encoded().facts().info);
        EXPECT_EQ(facts.route, words.encoded().facts().route);
        EXPECT_EQ(facts.slot, words.encoded().facts().slot);
        EXPECT_EQ(facts.repeatable, words.encoded().facts().repeatable);
    };
    expect_same(code.call({}, {"a"}), raw("EVAL", "", 0, "a"));
    expect_same(code.call({"k"}, {"a"}), raw("EVAL", "", 1, "k", "a"));
    expect_same(code.call_ro({"{a}1", "{a}2"}), raw("EVAL_RO", "", 2, "{a}1", "{a}2"));
    expect_same(code.call({"a", "b"}), raw("EVAL", "", 2, "a", "b"));
    expect_same(commands::eval("", {}, {"a"}), raw("EVAL", "", 0, "a"));
    expect_same(commands::evalsha_ro("", {"k"}, {"a"}), raw("EVALSHA_RO", "", 1, "k", "a"));
    expect_same(commands::fcall("f", {"a", "b"}), raw("FCALL", "f", 2, "a", "b"));
}

TEST(encoded_command, takes_a_list_of_keys_or_their_places) {
    const std::array<std::string_view, 2> args{"a", "b"};
    const encoded_command without = {command_id::mget, args, {}};
    const encoded_command by_place = {command_id::mget, args, encoded_command::keys::first};
    const encoded_command by_list = {command_id::mget, args, std::span{args}.last(1)};
    EXPECT_EQ(without.facts().route, key_route::any);
    EXPECT_EQ(by_place.facts().slot, key_slot("a"));
    EXPECT_EQ(by_list.facts().slot, key_slot("b"));
}

// The address sanitizer sees whether each of these frees the text exactly once.
TEST(script_call, keeps_the_text_through_copies_moves_and_assignments) {
    const std::string text(300, '-');
    const std::string whole = request({"EVAL", text, "1", "k"});
    std::optional<encoded_command> first = script{text}.call({"k"}).encoded();
    encoded_command copy = *first;
    const encoded_command moved = std::move(*first);
    first.reset();
    EXPECT_EQ(with_text(copy), whole);
    EXPECT_EQ(with_text(moved), whole);

    for (const encoded_command& other :
         {commands::get("k").encoded(), commands::get(text).encoded(), script{"return 2"}.call().encoded()}) {
        copy = other;
        EXPECT_EQ(with_text(copy), with_text(other));
        copy = moved;
        EXPECT_EQ(with_text(copy), whole);
        copy = encoded_command{other};
        EXPECT_EQ(with_text(copy), with_text(other));
        copy = encoded_command{moved};
        EXPECT_EQ(with_text(copy), whole);
    }
}

TEST(script_call, keeps_the_text_and_the_buffer_with_a_name_in_any_order) {
    std::array<char, 8> buffer{};
    const auto call = script{"return 'a'"}.call_ro<std::string>({"k"});
    const std::string whole = request({"EVAL_RO", "return 'a'", "1", "k"});
    EXPECT_EQ(with_text(call.into(buffer).encoded()), whole);
    EXPECT_EQ(with_text(call.exactly_once("n", 1s).encoded()), whole + request({"n", "1000"}));
    for (const auto& named : {call.into(buffer).exactly_once("n", 1s), call.exactly_once("n", 1s).into(buffer)}) {
        EXPECT_EQ(with_text(named.encoded()), whole + request({"n", "1000"}));
        ASSERT_NE(named.encoded().memory(), nullptr);
        EXPECT_EQ(named.encoded().memory()->buffer.value_or(std::span<char>{}).data(), buffer.data());
    }
}

TEST(script_call, is_also_made_by_attaching_a_digest_to_eval) {
    const script code{"return 1"};
    encoded_command call = commands::eval_ro(code.text(), {"k"}, {"a"}).encoded();
    call.attach_digest(code.digest());
    EXPECT_EQ(call.facts().how, handling::script);
    EXPECT_EQ(call.bytes(), code.call_ro({"k"}, {"a"}).encoded().bytes());
    EXPECT_EQ(with_text(call), request({"EVAL_RO", "return 1", "1", "k", "a"}));

    encoded_command in_lower_case = raw("eval_ro", code.text(), 1, "k", "a").encoded();
    in_lower_case.attach_digest(code.digest());
    EXPECT_EQ(with_text(in_lower_case), with_text(call));

    encoded_command other = commands::get("k").encoded();
    EXPECT_EQ(testing::thrown_by([&] { other.attach_digest(code.digest()); }), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::script_call_test
