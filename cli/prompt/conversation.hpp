// Runs a user's commands as if they were on one connection, whatever nodes they reach.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/prompt/server_access.hpp"
#include "cli/prompt/typed_transaction.hpp"
#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

struct command_outcome {
    bool has_failed = false;
    bool stops_input = false;        ///< if it has failed: later lines would not do what their author meant
    std::optional<error> why{};      ///< unless it has been printed, as a part of the reply or for one of several nodes
    std::optional<endpoint> node{};  ///< the one that answered, if there is a choice
};

class conversation {
  public:
    /// Does not connect.
    conversation(config settings, run_choices choices);

    /// Prints the reply. Throws std::system_error if that fails.
    command_outcome run(word_span words);
    /// A line was no command: an open transaction must not run without it.
    void skip_line();

    /// Connects if necessary. Throws `exception`.
    const std::shared_ptr<server_access>& servers();
    [[nodiscard]] bool is_in_transaction() const { return transaction_->is_open(); }
    /// "127.0.0.1:7000[2](TX)> "
    [[nodiscard]] std::string label() const;

  private:
    void dispatch(word_span words);
    void run_in_transaction(word_span words);
    void run_ordinary(word_span words);
    void execute_transaction(word_span words);
    void listen(word_span words);
    void change_settings(word_span words);
    void change_server(word_span words);
    void require_no_watch(word_span words) const;
    std::unique_ptr<typed_transaction> end_transaction();
    void use(std::shared_ptr<server_access> servers);
    void disconnect();
    void print(const value& reply, word_span words) const;

    config settings_;
    config at_start_;  // for RESET
    run_choices choices_;
    std::shared_ptr<server_access> servers_;
    std::vector<endpoint> known_nodes_;
    std::unique_ptr<kept_connection> kept_ = std::make_unique<kept_connection>();
    std::unique_ptr<typed_transaction> transaction_ = std::make_unique<typed_transaction>();
    command_outcome outcome_;  // of the running command
};

}  // namespace valkeyxx::cli::prompt
