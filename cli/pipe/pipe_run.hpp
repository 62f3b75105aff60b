// Runs the commands of a file in the databases that it selects, and those between MULTI and EXEC as a transaction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <valkeyxx/command.hpp>

#include "cli/pipe/command_feed.hpp"
#include "cli/pipe/databases.hpp"
#include "cli/pipe/pipe_report.hpp"

namespace valkeyxx::cli {

class pipe_run {
  public:
    /// All references must outlive this object.
    /// @param chunk  how many commands are sent together
    /// @param trust  run the input even if it does not begin with a command
    pipe_run(databases& to, command_feed& from, pipe_report& report, std::size_t chunk, bool trust)
        : to_{to}, feed_{from}, report_{report}, chunk_{chunk}, trusts_{trust} {}

    /// Runs until the input ends or cannot be continued. The feed then has the reason.
    void run();
    /// After the run: tells on stderr which nodes lack a change. Returns false if it was meant for them.
    [[nodiscard]] bool tell_of_other_nodes();

  private:
    struct queued {
        command_feed::given at;
        std::optional<command<void>> to_send;  // nullopt: it was a SELECT, or the transaction has a flaw
        int database;
        bool is_for_named_node = false;
    };

    struct open_transaction {
        command_feed::given multi;
        int database;  // that it has selected last
        std::vector<queued> all{};
        std::string flaw{};  // the first reason why none of it may run
    };

    placement choose_place(std::span<const std::string_view> words);
    std::optional<command<void>> next();
    bool accepts(const command<void>& last);
    bool begins_with_a_command(const command<void>& first);
    void stream();
    void take_turn(command_feed::held one);
    result<void> run_alone(const command<void>& c, place where);
    result<void> run_at_each(const command<void>& c, const target& group);
    void select(const command_feed::held& one);
    void read_transaction(const command_feed::held& multi);
    static void enqueue(open_transaction& to, command_feed::held one);
    void discard_transaction(const open_transaction& open, const command_feed::given& discard);
    void end_transaction(open_transaction open, const command_feed::held& exec);
    result<void> run_together(const std::vector<queued>& all, std::vector<result<void>>& outcomes);
    result<void> run_in_several_databases(const std::vector<queued>& all);
    static result<void> run_as_written(client& server, const std::vector<queued>& all);
    [[nodiscard]] std::optional<error> missing_database() const;
    [[nodiscard]] error no_database() const;

    databases& to_;
    command_feed& feed_;
    pipe_report& report_;
    std::size_t chunk_;
    bool trusts_;
    bool in_transaction_ = false;
    bool has_left_out_ = false;  // a node of --all-primaries
    std::set<std::string> notes_{};
    std::optional<target> widest_{};                // of the groups of nodes that code was loaded to
    std::string for_widest_{};                      // the name of such a command
    std::optional<std::uint64_t> missing_since_{};  // the line of a SELECT that failed
    std::optional<std::uint64_t> watched_since_{};  // the line of a WATCH, until its transaction ends
};

}  // namespace valkeyxx::cli
