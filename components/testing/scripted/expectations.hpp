// What a scripted server expects, what it has got, and the report on both.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/testing/command_pattern.hpp>
#include <valkeyxx/testing/reply.hpp>

namespace valkeyxx::testing {

class expectations {
  public:
    void expect(command_pattern which, reply with, int times);
    void allow(command_pattern which, reply with);

    /// The reply that the test has given for the command. Uses up one time of its expectation.
    std::optional<reply> take(const command_words& words);
    /// The same, but without one, the command is noted as unexpected and gets an error.
    reply take_or_refuse(const command_words& words);

    /// For a command that does not run: notes it as unexpected unless a pattern matches it.
    void check(const command_words& words);

    /// `remark` follows the command in the report.
    void record(const command_words& words, std::string remark = {});

    [[nodiscard]] std::vector<command_words> received() const;
    [[nodiscard]] std::string problems() const;

  private:
    struct rule {
        command_pattern which;
        reply with;
        int times = 0;
        int used = 0;
    };
    struct entry {
        command_words words;
        std::string remark;
    };

    std::vector<rule> expected_;
    std::vector<rule> allowed_;  // the last one first
    std::vector<entry> received_;
    std::vector<std::string> unexpected_;
};

}  // namespace valkeyxx::testing
