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

#include "cli/bench/bench.hpp"
#include "cli/doctor/doctor.hpp"
#include "cli/exec/exec.hpp"
#include "cli/monitor/monitor.hpp"
#include "cli/options/familiar_words.hpp"
#include "cli/options/misplaced_key.hpp"
#include "cli/options/misplaced_url.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/pipe.hpp"
#include "cli/playground/playground.hpp"
#include "cli/prompt/prompt.hpp"
#include "cli/pubsub/pubsub.hpp"
#include "cli/sample/sample.hpp"
#include "cli/scan/scan.hpp"
#include "cli/sentinel/sentinel.hpp"
#include "cli/top/top.hpp"
#include "cli/topology/topology.hpp"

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
    const valkeyxx::cli::prompt::subcommand prompt{program};
    const valkeyxx::cli::exec exec{program};
    const valkeyxx::cli::scan scan{program};
    const valkeyxx::cli::pipe pipe{program};
    const valkeyxx::cli::bench bench{program};
    const valkeyxx::cli::doctor::subcommand doctor{program};
    const valkeyxx::cli::sample::subcommand sample{program};
    const valkeyxx::cli::top::subcommand top{program};
    const valkeyxx::cli::topology topology{program};
    const valkeyxx::cli::sentinel::subcommand sentinel{program};
    const valkeyxx::cli::pubsub pubsub{program};
    const valkeyxx::cli::monitoring monitor{program};
    const valkeyxx::cli::playground::subcommand playground{program};
    program.footer(  // here, since subcommands would inherit it
        "Without a subcommand, command lines of valkey-cli work: a command, --scan, --pipe, --eval, --bigkeys, "
        "--memkeys, --hotkeys, --stat, --latency, or only a server, for the prompt.\n"
        "Example: valkeyxx -h 127.0.0.1 -p 7000 GET user:1");
    try {
        auto words = valkeyxx::cli::own_words(program, given, ::isatty(STDIN_FILENO) != 0);
        std::reverse(words.begin(), words.end());  // CLI11 expects them in reverse order
        program.parse(std::move(words));
        if (prompt.chosen()) return prompt.run();
        if (exec.chosen()) return exec.run();
        if (scan.chosen()) return scan.run();
        if (pipe.chosen()) return pipe.run();
        if (bench.chosen()) return bench.run();
        if (doctor.chosen()) return doctor.run();
        if (sample.chosen()) return sample.run();
        if (top.chosen()) return top.run();
        if (topology.chosen()) return topology.run();
        if (sentinel.chosen()) return sentinel.run();
        if (pubsub.chosen()) return pubsub.run();
        if (monitor.chosen()) return monitor.run();
        if (playground.chosen()) playground.run();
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
