// valkeyxx exec: runs one command, and prints its reply or the reply of each node.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/same_word.hpp"
#include "cli/common/pipe_input.hpp"
#include "cli/common/text_file.hpp"
#include "cli/exec/run_options.hpp"
#include "cli/options/duration.hpp"
#include "cli/options/misplaced_url.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

// These commands have several replies or none, so there is not one reply to print. With the subcommand to use.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> without_one_reply{{
    {"SUBSCRIBE", "pubsub sub"},
    {"PSUBSCRIBE", "pubsub psub"},
    {"SSUBSCRIBE", "pubsub ssub"},
    {"MONITOR", "monitor"},
    {"SYNC", "monitor"},
    {"PSYNC", "monitor"},
}};

void check_words(const std::vector<std::string>& words) {
    if (words.empty()) throw CLI::ValidationError{"a command is missing: exec [OPTIONS] CMD [ARG...]"};
    if (words[0].contains("://")) throw CLI::ValidationError{"use --url for a URL"};
    for (const auto& [name, instead] : without_one_reply) {
        if (!same_word(words[0], name)) continue;
        throw CLI::ValidationError{"exec cannot run " + words[0] +
                                   ": it does not have exactly one reply; use valkeyxx " + std::string{instead}};
    }
}

// Whether the argument at this place is the source of a script or of a library of functions.
bool is_source(const std::vector<std::string>& words, std::size_t place) {
    const auto is = [&words](std::size_t at, std::string_view name) { return same_word(words[at], name); };
    if (place < 2) return place == 1 && (is(0, "EVAL") || is(0, "EVAL_RO"));
    return (is(0, "SCRIPT") || is(0, "FUNCTION")) && is(1, "LOAD");
}

std::string argument_from_stdin(const std::vector<std::string>& words, std::size_t place) {
    pipe_input input{"-"};
    if (is_source(words, place)) return read_text(input);
    std::string all;
    std::array<char, 65'536> part{};
    while (const std::size_t count = input.read_now(part)) all.append(part.data(), count);
    return all;
}

// The first comma among the words separates keys from arguments.
std::vector<std::string> eval_words(const std::string& file, std::vector<std::string> words) {
    const auto comma = std::ranges::find(words, ",");
    const auto keys = comma - words.begin();
    if (comma != words.end()) words.erase(comma);
    pipe_input input{file};
    const std::string script = read_text(input);
    if (script.empty()) throw CLI::ValidationError{"--eval: the script " + file + " is empty"};
    words.insert(words.begin(), {"EVAL", script, std::to_string(keys)});
    return words;
}

// The error of a script of --eval. Its keys cannot be split among nodes, but some may have been meant as arguments.
std::string eval_failure(const error& why, std::span<const std::string_view> command) {
    std::string text = why.message();
    constexpr std::string_view splitting = ", or use across_slots to send one command for each";
    if (const auto at = text.find(splitting); at != std::string::npos) text.erase(at, splitting.size());
    const bool has_only_keys = command.size() > 3 && command[2] == std::to_string(command.size() - 3);
    const bool may_lack_arguments = why == errc::server_error && command[1].contains("ARGV");
    if (has_only_keys && (why == errc::cross_slot || why.server_code() == "CROSSSLOT" || may_lack_arguments))
        text += "; --eval has taken all words as keys: put a comma with spaces before arguments, as in KEY , ARG";
    return text;
}

int run_and_report(command_runner& runner, std::span<const std::string_view> command, bool is_eval) {
    try {
        return runner.run(command);
    } catch (const std::invalid_argument& wrong) {
        throw CLI::ValidationError{wrong.what()};
    } catch (const exception& failure) {
        const errc why = failure.error().which();
        if (why == errc::invalid_argument && encoded_command{command}.facts().how == handling::binds) {
            throw CLI::ValidationError{
                "exec cannot run " + std::string{command[0]} +
                ": it changes a connection, which ends with the command; use an option such as -n, -a or -3, or give "
                "several commands at the prompt or as lines of stdin"};
        }
        const auto text = without_urls(is_eval ? eval_failure(failure.error(), command) : failure.what());
        // Another run would fail in the same way.
        if (why == errc::cross_slot) throw std::runtime_error{text};
        if (why == errc::invalid_argument || why == errc::authentication_failed) throw;
        complain(text);
        return 1;
    }
}

}  // namespace

class exec final : public subcommand_base {
  public:
    explicit exec(CLI::App& app);

    /// Runs the command, writes the reply to stdout, and returns the exit code: 1 if one of several nodes or runs
    /// failed.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] std::vector<std::string> command_words() const;

    run_options options_;
    bool last_from_stdin_ = false;
    std::string tag_from_stdin_;
    std::string script_file_;
    std::int64_t runs_ = 1;
    std::string pause_ = "0";
};

exec::exec(CLI::App& app)
    : subcommand_base{app}, options_{app_, "Time limit for the whole call, such as 250ms or 5s (default: 5s)"} {
    app_.prefix_command();  // everything after CMD belongs to the command, even if it looks like an option
    app_.footer(
        "Prints the reply like valkey-cli: formatted on a terminal, raw elsewhere. Options must come before CMD. With "
        "several nodes, each reply follows the address of its node; with --json, all replies are in one object. If a "
        "node fails, the exit code is 1.\n"
        "Example: valkeyxx exec --url valkey://127.0.0.1:7000 SET user:1 ada");
    auto* last = app_.add_flag("-x", last_from_stdin_, "Read the last argument of the command from stdin");
    app_.add_option("-X", tag_from_stdin_, "Replace the argument TAG by what stdin contains")
        ->type_name("TAG")
        ->excludes(last);
    app_.add_option("--eval", script_file_, "Run this Lua script; instead of CMD, give KEY... , ARG...")
        ->type_name("FILE");
    app_.add_option("-r", runs_, "Run the command N times; -1: until Ctrl-C")->type_name("N")->check(CLI::Number);
    app_.add_option("-i", pause_, "Pause between the runs of -r, such as 0.5")
        ->type_name("SECONDS")
        ->check(CLI::Validator{check_seconds, "", "seconds"});
}

std::vector<std::string> exec::command_words() const {
    auto line = app_.remaining();
    // CLI11 passes on options that it does not know. No command of a server starts with a dash.
    if (!line.empty() && line[0].starts_with('-')) throw CLI::ValidationError{"there is no option " + line[0]};
    if (script_file_ == "-" && (last_from_stdin_ || !tag_from_stdin_.empty())) {
        throw CLI::ValidationError{"stdin cannot have both the script and an argument: use --eval FILE"};
    }
    if (app_.count("--eval") != 0) line = eval_words(script_file_, std::move(line));
    check_words(line);
    if (last_from_stdin_) line.push_back(argument_from_stdin(line, line.size()));
    if (!tag_from_stdin_.empty()) {
        const auto place = std::find(line.begin(), line.end(), tag_from_stdin_);
        if (place == line.end()) throw CLI::ValidationError{"-X: there is no argument " + tag_from_stdin_};
        *place = argument_from_stdin(line, static_cast<std::size_t>(place - line.begin()));
    }
    return line;
}

int exec::run() const {
    const auto line = command_words();
    const std::vector<std::string_view> command(line.begin(), line.end());
    const auto pause = parse_seconds(pause_).value_or(std::chrono::milliseconds{});
    const config settings = options_.settings();
    command_runner runner{settings, options_.choices(settings)};
    int exit_code = 0;
    for (std::int64_t done = 0; done != runs_ && (exit_code == 0 || !options_.stops_at_error()); ++done) {
        if (done != 0) std::this_thread::sleep_for(pause);
        exit_code = std::max(exit_code, run_and_report(runner, command, !script_file_.empty()));
    }
    return exit_code;
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_exec(CLI::App& app) {
    return std::make_unique<exec>(app);
}
