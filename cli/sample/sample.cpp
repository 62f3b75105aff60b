// valkeyxx sample: finds the biggest and the most used keys of all primaries.
#include <string>

#include <valkeyxx/print.hpp>

#include "cli/connection/survey.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/amounts.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/sample/sample_options.hpp"
#include "cli/sample/sampler.hpp"

namespace valkeyxx::cli::sample {

namespace {

std::string rows(const ranking& keys, bool in_bytes) {
    constexpr std::size_t width = 14;
    std::string text;
    for (const ranked_key& key : keys) {
        auto amount = in_bytes ? short_bytes(static_cast<double>(key.amount)) : std::to_string(key.amount);
        if (key.among > 0) amount += " of " + std::to_string(key.among);
        text += std::string(width - std::min(width, amount.size()), ' ') + amount + "  " + to_line(key.node) + "  " +
                quoted_text(key.name) + "\n";
    }
    return text;
}

void add_element(std::string& list, const std::string& element) {
    list += (list.empty() ? "" : ",") + element;
}

// json_text() keeps the bytes of binary keys, which a JSON library would replace.
std::string json_rows(const ranking& keys, std::string_view amount) {
    std::string list;
    for (const ranked_key& key : keys) {
        add_element(list, R"({"key":)" + json_text(key.name) + R"(,"node":)" + json_text(key.node) + "," +
                              json_text(amount) + ":" + std::to_string(key.amount) +
                              (key.among > 0 ? R"(,"commands":)" + std::to_string(key.among) : "") + "}");
    }
    return "[" + list + "]";
}

std::string sample_text(const key_sample& found, const sample_plan& plan) {
    std::string text;
    for (const auto& [type, keys] : found.types) {
        text += "Biggest keys of type " + to_line(type) + " (" + std::to_string(keys.count) + " in all, " +
                short_bytes(static_cast<double>(keys.bytes)) + ")\n" + rows(keys.biggest, true);
    }
    if (!found.most_frequent.empty()) text += "Most used keys, by LFU counter\n" + rows(found.most_frequent, false);
    if (!found.most_used.empty())
        text += "Most used keys, among the commands of their node\n" + rows(found.most_used, false);
    if (!found.failures.empty()) return text;
    if (plan.big && found.types.empty()) text += "No keys were found.\n";
    if (plan.hot && found.most_frequent.empty() && found.most_used.empty()) text += "No keys were seen in use.\n";
    return text;
}

// One line.
std::string sample_json(const key_sample& found) {
    std::string types;
    for (const auto& [type, keys] : found.types) {
        add_element(types, json_text(type) + R"(:{"keys":)" + std::to_string(keys.count) + R"(,"bytes":)" +
                               std::to_string(keys.bytes) + R"(,"biggest":)" + json_rows(keys.biggest, "bytes") + "}");
    }
    const bool complete = found.failures.empty() && found.unfinished.empty();
    return R"({"types":{)" + types + R"(},"most_frequent":)" + json_rows(found.most_frequent, "counter") +
           R"(,"most_used":)" + json_rows(found.most_used, "uses") + R"(,"complete":)" + (complete ? "true" : "false") +
           "}\n";
}

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);

    /// Returns 0 if no primary has failed.
    [[nodiscard]] int run() const override;

  private:
    connection_options connection_;
    sample_plan keys_{};
    bool json_ = false;
};

subcommand::subcommand(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "Without --hot-keys, it looks for big keys. Ctrl-C prints what it has found so far.\n"
        "Example: valkeyxx sample --big-keys --url valkey://127.0.0.1:7000");
    connection_.add_cluster(app_, "Time limit for each request, such as 250ms or 5s");
    app_.add_flag("--json", json_, "Print one line of JSON");
    add_options(app_, keys_, "when all keys are read");
}

int subcommand::run() const {
    const auto settings = connection_.settings();
    const auto servers = survey{settings}.run({.follows_replication = false}, settings.command_timeout);
    std::vector<endpoint> primaries;
    key_sample found;
    for (const surveyed_node& node : servers.nodes) {
        const bool is_named_alone = servers.kind == deployment_kind::single_server && servers.nodes.size() == 1;
        if (!is_named_alone && (node.listed.role != node_role::primary || !node.shard)) continue;
        if (node.visit) {
            primaries.push_back(node.visit->address);
        } else if (node.failure) {
            found.failures.emplace(node.listed.address.text(), node.failure->text());
        }
    }
    if (primaries.empty() && found.failures.empty())
        throw std::runtime_error{"no primary serves keys (see valkeyxx doctor)"};
    auto plan = keys_;
    if (!plan.hot) plan.big = true;
    found.add(sample_keys(settings, primaries, plan));
    write_result(json_ ? sample_json(found) : sample_text(found, plan));
    for (const auto& [node, reason] : found.failures) complain(("keys of " + node + " are left out: ").append(reason));
    if (!found.unfinished.empty()) complain("stopped before all keys were read");
    return found.failures.empty() ? 0 : 1;
}

}  // namespace

}  // namespace valkeyxx::cli::sample

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_sample(CLI::App& app) {
    return std::make_unique<sample::subcommand>(app);
}
