// valkeyxx sample: finds the biggest and the most used keys of all primaries.
#include "cli/connection/survey.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/sample/sample_options.hpp"
#include "cli/sample/sample_report.hpp"
#include "cli/sample/sampler.hpp"

namespace valkeyxx::cli::sample {

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& program);

    /// Returns 0 if no primary has failed.
    [[nodiscard]] int run() const override;

  private:
    connection_options connection_;
    sample_plan keys_{};
    bool json_ = false;
};

subcommand::subcommand(CLI::App& program)
    : subcommand_base{program, "sample", "Find the biggest and the most used keys of all primaries"} {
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

}  // namespace valkeyxx::cli::sample

valkeyxx::cli::subcommand_ptr valkeyxx::cli::add_sample(CLI::App& program) {
    return std::make_unique<sample::subcommand>(program);
}
