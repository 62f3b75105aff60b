// A server that answers as the test says, for tests without a server program.
//
//   scripted_server server;
//   server.expect(get("user:1"), "Ada");
//   run_my_code(server.url());
//   server.verify();
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/testing/command_pattern.hpp>
#include <valkeyxx/testing/reply.hpp>

namespace valkeyxx::testing {

/// Listens on 127.0.0.1, on a thread of the test. It answers the handshake and the client's other own commands itself,
/// and poses as a single server or as a cluster of one node. It stores no data. Thread-safe.
///
/// A command uses the first expectation that matches and is not used up, or else the last allow() that matches. Without
/// one, it gets an error, and counts as unexpected.
///
/// Once an exactly-once write has got a value, a repetition gets the same value and uses up no expectation. A new call
/// with the same name counts as a repetition.
class scripted_server {
  public:
    scripted_server();
    scripted_server(const scripted_server&) = delete;
    scripted_server& operator=(const scripted_server&) = delete;
    /// Prints problems() to stderr, unless the test has seen them.
    ~scripted_server();

    /// For every client except those for Sentinel. `options` are those of a URL: "protocol=2&command_timeout=1s".
    [[nodiscard]] std::string url(std::string_view options = {}) const;
    [[nodiscard]] endpoint address() const;

    /// The command must come so many times. Each attempt of the client counts. Throws std::invalid_argument unless
    /// `times` is positive.
    void expect(command_pattern which, reply with, int times = 1);
    /// The command may come any number of times.
    void allow(command_pattern which, reply with);

    /// The commands so far, in their order, without the client's own ones.
    [[nodiscard]] std::vector<command_words> received() const;
    /// What was unexpected and what has not come, followed by what was received. Empty if there is no problem.
    [[nodiscard]] std::string problems() const;
    /// Throws std::runtime_error with problems(), if there are any.
    void verify() const;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace valkeyxx::testing
