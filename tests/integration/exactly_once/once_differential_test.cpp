// With repeat_policy::exactly_once, a command has the same reply, error and effect as without. Each sample runs on two
// servers with the same data: plainly on one, and exactly once on the other.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "command_core/table.hpp"
#include "integration/exactly_once/once_samples.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "routing/slot_tag.hpp"
#include "support/features.hpp"
#include "support/sanitizer.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"
#include "testing/servers/server_binary.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_differential_test {
namespace {

using words = std::vector<std::string>;

enum class form : std::uint8_t { alone, pipeline, transaction };

const listed_command& entry_of(const words& command) {
    return *find_command(command[0], command.size() > 1 ? command[1] : "");
}

// The command itself comes first, and then those with other keys.
std::vector<words> variants_of(std::string_view sample, std::uint16_t port) {
    words command;
    std::istringstream in{std::string{sample}};
    for (std::string word; std::getline(in, word, ' ');) {
        command.push_back(word == "\"\"" ? "" : word == "$port" ? std::to_string(port) : word);
    }
    const auto key = std::ranges::find_if(command, [](const std::string& word) { return word.starts_with('@'); });
    if (key == command.end()) return {command};
    std::vector<words> all;
    for (const std::string& name : words{key->substr(1), "missing", *key == "@list" ? "hash" : "list"}) {
        *key = name;
        all.push_back(command);
    }
    return all;
}

// What docs/durable-writes.md lists as not supported.
bool runs_at_most_once(const words& command, form how) {
    const listed_command& entry = entry_of(command);
    const bool blocks = entry.has(command_flags::blocking) && !command[0].starts_with("XREAD");
    const bool in_script = how == form::transaction && command[0] == "EVAL";
    const bool is_malformed = !entry.takes(command.size()) || (command[0] == "MSET" && command.size() % 2 == 0);
    const bool has_unknown_option = entry.arity > 0 && std::ssize(command) > entry.arity;
    return blocks || in_script || command[0].starts_with("BITFIELD") || is_malformed || has_unknown_option;
}

// It words the refusal of a newer option differently in a script, deletes a key if its lifetime overflows, and reports
// some errors of Lua with the places of its own helper functions.
bool is_beyond_redis_6(const std::string& sample, const std::string& plain_result) {
    const auto says = [&](std::string_view text) { return plain_result.find(text) != std::string::npos; };
    return says(" needs Valkey") || sample.ends_with("EXPIRE text 9223372036854775807") || says("outside a vararg") ||
           says("@err_handler_def") || says("@enable_strict_lua");
}

std::string shown(reply_view reply, bool any_order) {
    std::vector<std::string> elements;
    for (const reply_view element : reply) elements.push_back(shown(element, false));
    if (any_order) std::ranges::sort(elements);
    std::string text = std::string{to_string(reply.kind())} + '(' + std::string{reply.text()};
    for (const std::string& element : elements) text += element + ' ';
    return text + ')';
}

// The manual lists that the error of a script lacks the digest and the line.
std::string shown(const error& why) {
    const std::string text = why.text().substr(0, why.text().find(" script: "));
    return std::string{to_string(why.which())} + " '" + text + "' of " + why.command() + ", refused '" +
           why.refused_command() + (why.node().empty() ? "', no node" : "', a node") + ", executed " +
           std::to_string(static_cast<int>(why.executed()));
}

std::string shown(const result<value>& done, bool any_order) {
    return done ? shown(done->view(), any_order) : shown(done.error());
}

class twin {
  public:
    twin(const std::string& program, int protocol, repeat_policy repeat) : server_{{.program = program}} {
        server_.wait();
        admin_.emplace(server_.admin());
        settings_.protocol = protocol;
        settings_.repeat = repeat;
        settings_.retry_delay = settings_.max_retry_delay = std::chrono::milliseconds{1};
    }

    [[nodiscard]] std::uint16_t port() const { return server_.port(); }
    [[nodiscard]] bool knows(const words& command) {
        return !admin_->call({"COMMAND", "INFO", command[0]}).items.at(0).items.empty();
    }

    /// The results, and the data afterwards.
    std::string run(const words& sample, form how, bool loses_reply) {
        if (!client_) connect();
        (*admin_)({"EVAL", std::string{once_samples::fill}, "0"});
        if (loses_reply) proxy_.cut_next_reply();
        const std::uint64_t disconnects = client_->statistics().disconnects;
        std::string seen = results_of(sample, how);
        if (loses_reply) {
            EXPECT_GT(client_->statistics().disconnects, disconnects);
            client_.reset();  // a client that loses one connection after the other waits before the next one
        }
        return seen + "\n" + (*admin_)({"EVAL", std::string{once_samples::dump}, "0"});
    }

  private:
    void connect() {
        client_.emplace(settings_);
        client_->execute(commands::incr("number"));
        client_->execute(commands::get("number"));  // its reply comes after that to the question about eviction
    }

    std::string results_of(const words& sample, form how) {
        const auto command = raw<value>(std::vector<std::string_view>{sample.begin(), sample.end()});
        const bool any_order = entry_of(sample).has(command_tips::nondeterministic_output_order) ||
                               sample[0].ends_with("RANDFIELD") || sample[0].ends_with("RANDMEMBER");
        const std::string tag = '{' + routing::slot_tag(command.encoded().facts().slot) + '}';
        const auto around = [&](auto together) {
            together.add(commands::incr(tag + "before"));
            together.add(command);
            together.add(commands::incr(tag + "after"));
            return together;
        };
        const auto each = [&](const pipeline_result& done) {
            std::string all;
            for (std::size_t i = 0; i < done.size(); ++i) all += shown(done.get<value>(i), any_order) + "; ";
            return all;
        };
        if (how == form::alone) return shown(client_->try_execute(command), any_order);
        if (how == form::pipeline) return each(client_->execute(around(pipeline{})));
        const auto done = client_->try_execute(around(transaction{}));
        return done ? each(*done) : shown(done.error());
    }

    valkey_server server_;
    fault_proxy proxy_{server_.port()};
    std::optional<admin> admin_;
    config settings_ = with_usual_timers(config_to(proxy_.port()));
    std::optional<client> client_;
};

struct setup {
    bool newer_server = false;
    int protocol = 2;
};

std::vector<setup> setups() {
    return {{false, 2}, {false, 3}, {true, 2}, {true, 3}};
}

class once_differential : public ::testing::TestWithParam<setup> {
  protected:
    void SetUp() override {
        if (sanitized && (GetParam().newer_server || GetParam().protocol == 2)) {
            GTEST_SKIP() << "the run with RESP3 on the usual server covers the same code of the client";
        }
        if (GetParam().newer_server && !newer_server_binary()) GTEST_SKIP() << "needs VALKEY_NEWER_BIN_DIR";
        const std::string program = GetParam().newer_server ? newer_server_binary().value() : server_binary();
        plain_.emplace(program, GetParam().protocol, repeat_policy::at_most_once);
        once_.emplace(program, GetParam().protocol, repeat_policy::exactly_once);
    }

    void compare(const words& command, form how, bool from_record) {
        if (how == form::transaction && !server_has("exactly-once transactions")) return;
        std::string what = "form " + std::to_string(static_cast<int>(how)) + ":";
        for (const std::string& word : command) what += ' ' + word;
        SCOPED_TRACE(what);
        const std::string expected = plain_->run(command, how, false);
        if (is_redis_6() && is_beyond_redis_6(what, expected)) return;
        EXPECT_EQ(once_->run(command, how, false), expected);
        if (from_record && !runs_at_most_once(command, how)) {
            EXPECT_EQ(once_->run(command, how, true), expected) << "after a lost reply";
        }
    }

    // Other keys change the reply, but not how the forms treat it. So each is tried in one form.
    void compare_all(std::span<const std::string_view> samples, const std::vector<form>& forms) {
        for (const std::string_view sample : samples) {
            const auto variants = variants_of(sample, plain_->port());
            if (!plain_->knows(variants[0])) continue;
            for (const form how : forms) compare(variants[0], how, true);
            for (std::size_t i = 1; i < variants.size(); ++i) compare(variants[i], forms.front(), true);
        }
    }

  private:
    std::optional<twin> plain_;
    std::optional<twin> once_;
};

TEST_P(once_differential, writes) {
    compare_all(once_samples::writes, {form::alone, form::pipeline, form::transaction});
}

TEST_P(once_differential, reads_beside_writes) {
    compare_all(once_samples::reads, {form::pipeline, form::transaction});
}

TEST_P(once_differential, scripts) {
    for (const std::string_view text : once_samples::scripts) {
        for (const form how : {form::alone, form::pipeline, form::transaction}) {
            compare({"EVAL", std::string{text}, "1", "number", "x"}, how, true);
        }
    }
}

INSTANTIATE_TEST_SUITE_P(on, once_differential, ::testing::ValuesIn(setups()), [](const auto& each) {
    return (each.param.newer_server ? "newer_server_resp" : "resp") + std::to_string(each.param.protocol);
});

TEST(once_samples, have_every_write_with_keys) {
    std::set<command_id> tried;
    for (const std::string_view sample : once_samples::writes) tried.insert(entry_of(variants_of(sample, 0)[0]).id);
    for (const listed_command& entry : command_table()) {
        if (!entry.has(command_flags::write) || entry.keys.empty()) continue;
        EXPECT_TRUE(tried.contains(entry.id)) << entry.name;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::once_differential_test
