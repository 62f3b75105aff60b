#include "cli/program.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <exception>
#include <map>
#include <ranges>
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

namespace valkeyxx::cli {
namespace {

// A subcommand gets its options only if the command line may need them: to build all takes longer than a GET.
class subcommand_list {
  public:
    explicit subcommand_list(CLI::App& program) : program_{&program} {
        add("prompt", define_prompt, "Run the commands that you type, or the lines of stdin; the default");
        add("exec", define_exec, "Run one command and print its reply: exec [OPTIONS] CMD [ARG...]");
        add("scan", define_scan, "Print the names of all keys, or count them");
        add("pipe", define_pipe, "Run the commands of a file or pipe: pipe [OPTIONS] [FILE]");
        add("bench", define_bench, "Run a load on the servers and measure throughput, latency and errors");
        add("doctor", define_doctor, "Find what is wrong with the servers, and say what to do");
        add("sample", define_sample, "Find the biggest and the most used keys of all primaries");
        add("top", define_top, "Show all nodes live, with their load, failovers and slot moves");
        add("topology", define_topology, "Show the cluster's nodes, shards, slots and replication");
        add("sentinel", define_sentinel, "Query the sentinels of a service, or start a failover");
        add("pubsub", define_pubsub, "Subscribe to channels, or publish to one");
        add("monitor", define_monitor, "Print the commands that the servers run for all their clients");
        add("playground", define_playground, "Run a temporary cluster on this machine until Ctrl-C");
    }

    /// Does nothing if there is no subcommand of that name, or if it has its options.
    void define(const std::string& name) {
        const auto found = all_.find(name);
        if (found == all_.end()) return;
        entry& one = found->second;
        if (!one.defined) one.defined = one.define(*one.app);
    }

    [[nodiscard]] int run_chosen() const {
        for (const entry& one : std::views::values(all_)) {
            if (one.defined && one.defined->chosen()) return one.defined->run();
        }
        return 0;
    }

  private:
    using definition = subcommand_ptr (*)(CLI::App&);
    struct entry {
        CLI::App* app;
        definition define;
        subcommand_ptr defined;
    };

    void add(const std::string& name, definition of_options, const std::string& help) {
        all_[name] = {.app = program_->add_subcommand(name, help), .define = of_options, .defined = nullptr};
    }

    CLI::App* program_;
    std::map<std::string, entry> all_;
};

}  // namespace
}  // namespace valkeyxx::cli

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
    subcommand_list subcommands{program};
    program.footer(  // here, since subcommands would inherit it
        "Without a subcommand, command lines of valkey-cli work: a command, --scan, --pipe, --eval, --bigkeys, "
        "--memkeys, --hotkeys, --stat, --latency, or only a server, for the prompt.\n"
        "Example: valkeyxx -h 127.0.0.1 -p 7000 GET user:1");
    try {
        const auto define = [&subcommands](const std::string& name) { subcommands.define(name); };
        auto words = own_words(program, define, given, ::isatty(STDIN_FILENO) != 0);
        std::ranges::for_each(words, define);      // CLI11 also finds a subcommand behind a word that it does not know
        std::reverse(words.begin(), words.end());  // CLI11 expects them in reverse order
        program.parse(std::move(words));
        return subcommands.run_chosen();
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
