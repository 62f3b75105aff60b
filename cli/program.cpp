#include "cli/program.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <exception>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include <valkeyxx/version.hpp>

#include "cli/options/familiar_words.hpp"
#include "cli/options/misplaced_key.hpp"
#include "cli/options/misplaced_url.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/text.hpp"

namespace {

// If stdout or stderr is closed, the next file or socket would get its number, and would receive what is written there.
// A descriptor that is only open for reading takes the number instead, so that writing fails.
void fill_closed_outputs() {
    for (const int output : {STDOUT_FILENO, STDERR_FILENO}) {
        if (::fcntl(output, F_GETFD) >= 0) continue;
        const int unwritable = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
        if (unwritable < 0 || unwritable == output) continue;
        ::dup2(unwritable, output);  // stdin is closed as well, and stays so
        ::close(unwritable);
    }
}

// Returns the arguments, and erases them where the list of processes shows them: any option, URL or command may have a
// password. Only a first word of letters stays, which is a subcommand or the name of a command.
std::vector<std::string> take_arguments(int argc, char** argv) {
    std::vector<std::string> words;
    for (int i = 1; i < argc; ++i) {
        const std::string& word = words.emplace_back(argv[i]);
        const bool is_name = i == 1 && std::ranges::all_of(word, [](unsigned char c) { return std::isalpha(c) != 0; });
        if (!is_name) std::fill_n(argv[i], word.size(), '\0');
    }
    return words;
}

std::string help_of(const CLI::App& program) {
    const auto chosen = program.get_subcommands();
    return "valkeyxx " + (chosen.empty() ? "" : chosen.front()->get_name() + " ") + "--help";
}

}  // namespace

int valkeyxx::cli::run_program(int argc, char** argv) {
    const std::vector<std::string> given = take_arguments(argc, argv);
    fill_closed_outputs();
    remember_urls(given);
    const auto fail = [&given](const std::string& sentence) {
        complain(without_keys(without_urls(sentence), given));
        return 1;
    };
    CLI::App program{"Valkey clusters from the command line.", "valkeyxx"};
    program.set_version_flag("--version", "valkeyxx " + std::string{valkeyxx::version}, "Print the version and exit");
    program.require_subcommand(1);
    std::vector<subcommand_ptr> subcommands;
    for (const auto add : {add_prompt, add_exec, add_scan, add_pipe, add_bench, add_doctor, add_sample, add_top,
                           add_topology, add_sentinel, add_pubsub, add_monitor, add_playground}) {
        subcommands.push_back(add(program));
    }
    program.footer(  // here, since subcommands would inherit it
        "Without a subcommand, command lines of valkey-cli work: a command, --scan, --pipe, --eval, --bigkeys, "
        "--memkeys, --hotkeys, --stat, --latency, or only a server, for the prompt.\n"
        "Example: valkeyxx -h 127.0.0.1 -p 7000 GET user:1");
    try {
        auto words = valkeyxx::cli::own_words(program, given, ::isatty(STDIN_FILENO) != 0);
        std::reverse(words.begin(), words.end());  // CLI11 expects them in reverse order
        program.parse(std::move(words));
        for (const subcommand_ptr& one : subcommands) {
            if (one->chosen()) return one->run();
        }
        return 0;
    } catch (const CLI::Success& asked) {  // --help or --version
        return program.exit(asked);
    } catch (const CLI::RequiredError& missing) {
        std::string what = missing.what();
        if (program.get_subcommands().empty()) {
            what = !given.empty() && !given[0].starts_with('-')
                       ? "there is no subcommand " + given[0]
                       : what + "; to run the lines of stdin, name the server with -h, -p, -s or --url";
        }
        return fail(what + " (see " + help_of(program) + ")");
    } catch (const CLI::ParseError& wrong) {
        return fail(std::string{wrong.what()} + " (see " + help_of(program) + ")");
    } catch (const std::exception& failure) {
        return fail(failure.what());
    }
}
