#include "cli/exec/run_options.hpp"

#include <cstddef>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace {

// Makes each of the options exclude the others.
void exclude_each_other(const std::vector<CLI::Option*>& options) {
    for (std::size_t i = 0; i < options.size(); ++i) {
        for (std::size_t k = i + 1; k < options.size(); ++k) options[i]->excludes(options[k]);
    }
}

}  // namespace

run_options::run_options(CLI::App& app, const std::string& deadline_help) {
    connection_.add_cluster(app, deadline_help);
    add_format_options(app);
    connection_.add_reads(app);
    add_target_options(app);
    app.add_flag("-e", stops_at_error_, "With -r or commands from stdin: stop at the first error");
}

void run_options::add_format_options(CLI::App& app) {
    auto* json = app.add_flag("--json", json_, "Print the reply as one line of JSON");
    auto* raw = app.add_flag("--raw", raw_, "Print strings unformatted, even on a terminal");
    auto* no_raw = app.add_flag("--no-raw", no_raw_, "Print the formatted reply, even to a file or pipe");
    auto* csv = app.add_flag("--csv", csv_, "Print each reply as a record of CSV (RFC 4180)");
    exclude_each_other({json, raw, no_raw, csv});
    app.add_option("-D", delimiter_, "Text after a raw reply (default: a line feed)")
        ->type_name("DELIMITER")
        ->excludes(json, no_raw, csv);
    auto* resp2 = app.add_flag("-2", resp2_, "Use RESP2 (the default, except with --json)");
    app.add_flag("-3", resp3_, "Use RESP3, which has types for maps, sets and numbers")->excludes(resp2);
}

void run_options::add_target_options(CLI::App& app) {
    exclude_each_other({
        app.add_option("--node", node_, "Send the command to the server at this address, and to no other")
            ->type_name("HOST:PORT")
            ->check(CLI::Validator{check_endpoint, "", "address"}),
        app.add_flag("--all-primaries", all_primaries_, "Send the command to every primary")->excludes("-D"),
        app.add_flag("--all-replicas", all_replicas_, "Send the command to every replica")->excludes("-D"),
        app.add_flag("--all-nodes", all_nodes_, "Send the command to every primary and replica")->excludes("-D"),
        app.add_flag("--across-slots", across_slots_,
                     "Allow MGET and MSET with keys of several slots; they are then not atomic"),
    });
}

format run_options::chosen_format() const {
    if (json_) return format::json;
    if (csv_) return format::csv;
    if (raw_) return format::raw;
    return no_raw_ ? format::terminal : default_format();
}

std::optional<target> run_options::chosen_target() const {
    if (all_primaries_) return on_all_primaries();
    if (all_replicas_) return on_all_replicas();
    if (all_nodes_) return on_all_nodes();
    if (!node_.empty()) return on(*parse_endpoint(node_));
    return std::nullopt;
}

config run_options::settings() const {
    auto all = connection_.settings(node_.empty() ? "" : "valkey://" + parse_endpoint(node_)->text());
    if (resp2_ || !(resp3_ || json_)) all.protocol = 2;
    if (resp3_) all.protocol = 3;
    return all;
}

run_choices run_options::choices(const config& settings) const {
    return {.how = chosen_format(),
            .delimiter = delimiter_,
            .to = chosen_target(),
            .across_slots = across_slots_,
            .named = named_address(settings)};
}

}  // namespace valkeyxx::cli
