// valkeyxx doctor: finds what is wrong with the servers, and says what to do.
#include <algorithm>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>

#include "cli/connection/node_tasks.hpp"
#include "cli/doctor/examine.hpp"
#include "cli/doctor/report.hpp"
#include "cli/doctor/rules/promise.hpp"
#include "cli/doctor/rules/promise_rules.hpp"
#include "cli/doctor/rules/rules.hpp"
#include "cli/doctor/rules/writer_rights.hpp"
#include "cli/doctor/step_login.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/sample/sample_options.hpp"
#include "cli/sample/sampler.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// A wrong URL or password says nothing about the health of the servers.
void require_access(const examination& exam) {
    for (const examined_node& node : exam.nodes) {
        if (exam.kind == deployment_kind::service || !node.is_seed || !node.info.has("sentinel_masters")) continue;
        const auto service = fields::of_list(node.info.text("master0")).text("name");
        throw std::runtime_error{node.name() + " is a sentinel: name its service, as in valkey+sentinel://HOST:PORT/" +
                                 (service.empty() ? "NAME" : service)};
    }
    const auto refuses = [](const examined_node& node) {
        return node.state == contact::login_refused || (node.state == contact::answers && !node.was_late &&
                                                        node.view.empty() && node.unanswered.contains(subject_of_info));
    };
    if (exam.nodes.empty() || !std::ranges::all_of(exam.nodes, refuses)) return;
    const examined_node& first = exam.nodes.front();
    throw std::runtime_error{"cannot examine " + first.name() + ": " +
                             (first.problem.empty() ? first.unanswered.at(subject_of_info) : first.problem) +
                             " (check the user and the password; if they are right, name another node too)"};
}

// Why the lack of findings means little; empty if it means health.
std::string why_unknown(const examination& exam) {
    const auto has_told = [](const examined_node& node) {
        return !node.is_sentinel && !node.unanswered.contains(subject_of_info);
    };
    if (std::ranges::none_of(exam.nodes, has_told)) {
        return "no server has answered INFO, so their health is unknown. The user needs +ping +info +time +config|get "
               "+acl|list +slowlog|get +client|list";
    }
    const auto knows_others = [](const examined_node& node) { return !node.view.empty(); };
    if (exam.kind != deployment_kind::cluster || std::ranges::any_of(exam.nodes, knows_others)) return "";
    return "no node has told the members of its cluster, so their health is unknown. The user needs +cluster|nodes "
           "+cluster|info, and CLUSTER must not be renamed";
}

// Sets `rights` of each server that answers.
void probe_rights(examination& exam, const promise& made, config settings, std::chrono::milliseconds limit) {
    settings.database = 0;
    const auto questions = rights_questions(made);
    for_each_node("checking rights", exam.nodes.size(), [&](std::size_t i) {
        examined_node& node = exam.nodes[i];
        if (node.is_sentinel || node.state != contact::answers) return;
        node.rights = read_rights(made, node_link{settings, node.address}.ask(questions, limit).replies, node);
    });
}

void sample_primaries(const config& settings, const layout& plan, const sample::sample_plan& keys, diagnosis& found) {
    std::vector<endpoint> primaries;
    for (const shard& one : plan.shards) {
        if (one.primary.is_down()) {
            found.not_checked("keys", one.primary.name(), "it runs no commands");
        } else if (one.has_keys) {
            primaries.push_back(one.primary.node->address);
        }
    }
    check_keys(sample::sample_keys(settings, primaries, keys), found);
}

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);

    /// Returns 0 without findings, 2 for warnings and 3 for critical ones, and 4 if --require is not met. Throws if it
    /// may not examine any node.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] std::optional<promise> promise_to_check(const config& settings) const;

    connection_options connection_;
    sample::sample_plan keys_{};
    bool json_ = false;
    std::string required_;
    std::string writer_;
    bool restarts_late_ = false;
};

subcommand::subcommand(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "It only reads. Exit code: 0 no findings, 2 warnings, 3 critical findings, 1 it could not examine the "
        "servers, 4 --require is not met.\n"
        "If the URL has confirmed_by, min_replicas_acknowledging or repeat=exactly_once, it also says what happens to "
        "writes if a server fails.\n"
        "Example: valkeyxx doctor --url valkey://127.0.0.1:7000,127.0.0.1:7001");
    connection_.add_cluster(app_, "Time limit for each round of questions, such as 500ms or 5s (default: 2s)");
    app_.add_flag("--json", json_, "Print one line of JSON");
    app_.add_option("--require", required_,
                    "Exit with 4 unless the servers keep the promise of the URL, and lose no confirmed write even in a "
                    "partition (no-loss) or keep writing if one of them dies (no-stop)")
        ->check(CLI::IsMember({"no-loss", "no-stop"}))
        ->type_name("WHAT");
    app_.add_option("--writer", writer_,
                    "For the promise, check the rights of this user instead of the one who logs in")
        ->type_name("NAME");
    app_.add_flag("--late-restart", restarts_late_,
                  "For the promise, assume that a failed primary starts again only after it has been replaced");
    keys_.time = std::chrono::seconds{5};
    sample::add_options(app_, keys_, "5s");
}

std::optional<promise> subcommand::promise_to_check(const config& settings) const {
    auto made = promise_of(settings);
    if (made) {
        if (!writer_.empty()) made->user = writer_;
        made->restarts_late = restarts_late_;
    } else if (!required_.empty() || !writer_.empty() || restarts_late_) {
        throw CLI::ValidationError{
            "--require, --writer and --late-restart need a URL with confirmed_by, min_replicas_acknowledging or "
            "repeat=exactly_once: use the URL of your program"};
    }
    return made;
}

int subcommand::run() const {
    if (!keys_.big && !keys_.hot && app_.count("--match") + app_.count("--rate") + app_.count("--sample-time") > 0) {
        throw CLI::ValidationError{"--match, --rate and --sample-time need --big-keys or --hot-keys"};
    }
    auto settings = connection_.probing_settings();
    const auto made = promise_to_check(settings);
    settings.confirmed_by = 0;  // or a question that the client does not know would wait for replicas
    auto exam = examine(settings, settings.command_timeout);
    require_access(exam);
    if (made) probe_rights(exam, *made, settings, settings.command_timeout);
    for (auto& node : exam.nodes) set_logins(node, settings, connection_.passwords());
    const auto plan = layout_of(exam);
    auto found = diagnose(exam, plan);
    if (keys_.big || keys_.hot) sample_primaries(settings, plan, keys_, found);
    std::optional<promise_verdict> promised;
    if (made) promised = judge_promise(*made, plan);
    const std::string doubt = found.worst() == severity::ok ? why_unknown(exam) : "";
    write_result(json_ ? report_json(plan, found, promised, !doubt.empty()) : report_text(plan, found, promised));
    if (!doubt.empty()) throw std::runtime_error{doubt};
    const auto wanted = required_ == "no-loss" ? requirement::no_loss : requirement::no_stop;
    if (promised && !required_.empty() && !promised->meets(wanted)) {
        const bool lacks_option = wanted == requirement::no_loss && made->confirmed_by == 0;
        complain("--require " + required_ + " is not met: " +
                 (lacks_option ? "without confirmed_by in the URL, a write without a record waits for no replica"
                               : "see the promise of the URL in the report"));
        return 4;
    }
    if (found.worst() == severity::ok) return 0;
    if (!required_.empty()) complain("--require " + required_ + " is met. The exit code is for the findings");
    return found.worst() == severity::warning ? 2 : 3;
}

}  // namespace

}  // namespace valkeyxx::cli::doctor

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_doctor(CLI::App& app) {
    return std::make_unique<doctor::subcommand>(app);
}
