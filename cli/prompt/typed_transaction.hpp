// WATCH, and MULTI to EXEC, one command at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/session.hpp>
#include <valkeyxx/transaction.hpp>

#include "cli/prompt/server_access.hpp"
#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

/// Commands are kept here until EXEC, since only their keys tell the node. So a lost connection cannot make one of them
/// run by itself. Functions throw `exception` or std::invalid_argument if the command fails.
class typed_transaction {
  public:
    /// After MULTI.
    [[nodiscard]] bool is_open() const { return is_open_; }
    /// The clients that have run WATCH; nullptr if none have.
    [[nodiscard]] const std::shared_ptr<server_access>& watching() const { return watching_; }

    value watch(const std::shared_ptr<server_access>& servers, word_span words);
    /// Call this if the transaction ends without execute().
    void unwatch();
    void open() { is_open_ = true; }
    void queue(server_access& servers, word_span words);
    /// Makes EXEC fail.
    void spoil() { is_spoiled_ = true; }
    /// Returns the reply to EXEC. Use the object only once.
    value execute(server_access& servers);
    /// That of the last SELECT among the commands.
    [[nodiscard]] std::optional<int> last_database() const { return database_; }

  private:
    value execute_as_typed(server_access& servers);
    result<pipeline_result> send(server_access& servers);
    [[nodiscard]] client& client_in(server_access& servers);
    void check_node(server_access& servers, word_span words);
    void check_arity(server_access& servers, word_span words);
    void check_slot(server_access& servers, const command_facts& facts);

    std::optional<node_link> at_named_;  // a command must run on the named node, and so must all
    std::shared_ptr<server_access> watching_;
    std::shared_ptr<session> session_;  // of watching_, or its kept_connection
    std::vector<command<value>> typed_;
    transaction queued_;  // the same without SELECT
    std::optional<int> database_;
    std::map<std::string, std::optional<std::int64_t>> arities_;
    std::optional<std::uint16_t> slot_;
    std::optional<endpoint> watched_at_;
    bool has_keys_ = false;
    bool is_open_ = false;
    bool is_spoiled_ = false;
};

}  // namespace valkeyxx::cli::prompt
