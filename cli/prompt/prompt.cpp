// valkeyxx prompt: runs the commands that a user types, or the lines of stdin.
#include <unistd.h>

#include "cli/exec/run_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/text.hpp"
#include "cli/prompt/input_loops.hpp"

namespace valkeyxx::cli::prompt {

namespace {

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);

    /// Returns the exit code: 1 if stdin is not a terminal and a command has failed.
    [[nodiscard]] int run() const override;

  private:
    run_options options_;
    bool force_ = false;
};

subcommand::subcommand(CLI::App& app)
    : subcommand_base{app}, options_{app_, "Time limit for each command, such as 250ms or 5s (default: 5s)"} {
    app_.add_flag("--force", force_, "Run stdin even if it does not start with a command of the server");
    app_.footer(
        "On a terminal, type HELP to see what the prompt offers. Its history is in ~/.valkeyxx_history, or in the file "
        "that VALKEYXX_HISTFILE names. Without a terminal, the command line must name the server, and the exit code is "
        "1 "
        "if a command fails.\n"
        "Example: valkeyxx -h 127.0.0.1 -p 7000");
}

int subcommand::run() const {
    const bool on_terminal = ::isatty(STDIN_FILENO) != 0;
    if (!on_terminal && !options_.names_server()) {
        throw CLI::ValidationError{
            "to run the lines of stdin, name the server with -h, -p, -s or --url, or use valkeyxx pipe"};
    }
    const config settings = options_.settings();
    run_choices choices = options_.choices(settings);
    choices.tells_node = !on_terminal;
    choices.is_sequence = true;
    conversation talk{settings, choices};
    bool has_worked = true;
    if (on_terminal) {
        run_terminal(talk);
    } else {
        has_worked = run_stdin(talk, {.is_forced = force_, .stops_at_error = options_.stops_at_error()}) &&
                     !talk.is_in_transaction();
    }
    if (talk.is_in_transaction()) complain("MULTI without EXEC: the commands after it have not run");
    return has_worked ? 0 : 1;
}

}  // namespace

}  // namespace valkeyxx::cli::prompt

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_prompt(CLI::App& app) {
    return std::make_unique<prompt::subcommand>(app);
}
