#include "cli/habits/habits.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>

#include <CLI/Error.hpp>

#include "cli/options/duration.hpp"

namespace valkeyxx::cli::habits {

namespace {

using word_list = std::vector<std::string>;

// `names` has one space between its words.
bool is_among(std::string_view word, std::string_view names) {
    return (" " + std::string{names} + " ").find(" " + std::string{word} + " ") != std::string::npos;
}

struct refusal {
    std::string_view options;
    std::string_view advice;
};

constexpr std::array not_offered{
    refusal{"-4 -6", "name the IP address with -h"},
    refusal{"-d", "use --csv or --json to get a reply on one line"},
    refusal{"--quoted-input",
            "use -x for a binary argument, or write the command to stdin, where quotes and \\xHH work"},
    refusal{"--quoted-json", "use --json, which escapes all that is not printable"},
    refusal{"--quoted-pattern",
            "use --pattern, with $'\\xHH' of your shell for any byte but zero, at which a shell cuts the pattern"},
    refusal{"--show-pushes", "use valkeyxx pubsub for messages, and valkey-cli for other pushes"},
    refusal{"--verbose", "use --log - to see connections and failures"},
    refusal{"--latency-dist", "use --latency-history, or valkeyxx top for plots"},
    refusal{"--intrinsic-latency", "use valkey-cli on the server's machine, or --latency for round trips"},
    refusal{"--lru-test", "use valkeyxx bench for a load, and valkeyxx top to watch it"},
    refusal{"--replica --slave", "use valkeyxx monitor to see the commands of all nodes"},
    refusal{"--rdb", "use valkey-cli for each primary, or valkeyxx --all-primaries BGSAVE to save on the servers"},
    refusal{"--functions-rdb", "use valkeyxx --raw -D '' FUNCTION DUMP, or valkey-cli"},
    refusal{"--memkeys-samples --keystats-samples", "use --memkeys"},
    refusal{"--hotkeys-count --top", "use --hotkeys or --bigkeys without it"},
    refusal{"--password --auth", "use -a, --askpass or --password-file"},
    refusal{"-v", "use --version"},
    refusal{"--ldb --ldb-sync-mode --mptcp --rdma", "use valkey-cli"},
    refusal{"--cluster",
            "use valkeyxx doctor for check, valkeyxx topology for info, valkeyxx --all-nodes CMD for call, and "
            "valkey-cli to change a cluster"},
};

constexpr std::array misplaced{
    refusal{"-r", "use it with a command, --stat or --latency"},
    refusal{"-i", "use it with -r and a command, or with --scan, --bigkeys, --stat or --latency"},
    refusal{"-x -X -D", "use it with a command"},
    refusal{"-2 -3", "use protocol=2 or protocol=3 in the URL"},
    refusal{"--csv --no-raw", "use --json"},
    refusal{"--pattern", "use it with --scan, --bigkeys or --hotkeys"},
    refusal{"--count", "use it with --scan; --bigkeys and --hotkeys take --rate"},
    refusal{"--pipe-timeout", "use --deadline"},
};

std::int64_t milliseconds_of(const std::string& option, const std::string& text) {
    const auto time = parse_seconds(text);
    if (!time) throw CLI::ValidationError{option + ": " + check_seconds(text)};
    return time->count();
}

std::optional<word_list> renamed(std::string_view subcommand, const std::string& option, const std::string& text) {
    const auto is = [&](std::string_view name, std::string_view subcommands) {
        return option == name && is_among(subcommand, subcommands);
    };
    if (is("--pattern", "scan sample")) return word_list{"--match", text};
    if (is("-r", "top")) return text == "-1" ? word_list{} : word_list{"--count", text};
    if (is("--pipe-timeout", "pipe")) {
        const auto limit = milliseconds_of(option, text);
        return word_list{"--deadline", limit == 0 ? "60000m" : std::to_string(limit) + "ms"};
    }
    if (!is("-i", "sample")) return std::nullopt;
    const auto pause = milliseconds_of(option, text);
    if (pause == 0) return word_list{};
    // valkey-cli pauses after about 1000 keys.
    return word_list{"--rate", std::to_string(std::max<std::int64_t>(1'000'000 / pause, 1))};
}

}  // namespace

word_list mode_of(std::string_view option) {
    if (option == "--scan") return {"scan"};
    if (option == "--pipe") return {"pipe"};
    if (option == "--hotkeys") return {"sample", "--hot-keys"};
    if (is_among(option, "--bigkeys --memkeys --keystats")) return {"sample", "--big-keys"};
    if (is_among(option, "--stat --latency --latency-history")) return {"top", std::string{option}};
    return {};
}

bool takes_value(std::string_view option) {
    return is_among(option, "-r -i --pattern --count --pipe-timeout");
}

std::optional<word_list> translate(std::string_view subcommand, const word_list& given) {
    const std::string option = given.front().substr(0, given.front().find('='));
    if (is_among(option, "-c -e --raw")) return word_list{};
    if (takes_value(option)) {
        if (given.size() < 2) throw CLI::ValidationError{option + " needs a value"};
        if (auto own = renamed(subcommand, option, given[1])) return own;
    }
    for (const auto& [options, advice] : not_offered) {
        if (is_among(option, options)) throw CLI::ValidationError{option + " is not offered: " + std::string{advice}};
    }
    const std::string wrong = option + " does not work in this mode: ";
    for (const auto& [options, advice] : misplaced) {
        if (is_among(option, options)) throw CLI::ValidationError{wrong + std::string{advice}};
    }
    const word_list mode = mode_of(option);
    if (mode.empty()) return std::nullopt;
    if (mode.front() != subcommand) throw CLI::ValidationError{wrong + "use valkeyxx " + option + " by itself"};
    return word_list(mode.begin() + 1, mode.end());
}

}  // namespace valkeyxx::cli::habits
