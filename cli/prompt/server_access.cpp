#include "cli/prompt/server_access.hpp"

#include <mutex>
#include <utility>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/topology_refresh.hpp>

#include "cli/observation/observation.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::prompt {

class server_access::node_watch final : public observer {
  public:
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& what) override {
        const std::scoped_lock lock{mutex_};
        last_ = what.node == nullptr ? std::nullopt : std::optional{*what.node};
    }
    std::optional<endpoint> last() {
        const std::scoped_lock lock{mutex_};
        return last_;
    }

  private:
    std::mutex mutex_;
    std::optional<endpoint> last_;
};

namespace {

bool is_out_of_reach(const config& settings, const endpoint& node) {
    const auto reply = node_link{settings, node}.run(raw("PING"));
    return !reply && (reply.error() == errc::cannot_connect || reply.error() == errc::connection_lost ||
                      reply.error() == errc::timed_out);
}

config prepared(config settings, const std::vector<endpoint>& known, std::shared_ptr<observer> watch) {
    if (settings.seeds.size() == 1 && known.size() > 1 && is_out_of_reach(settings, settings.seeds.front())) {
        complain(settings.seeds.front().text() + " does not answer; other nodes of its cluster are used");
        settings.seeds = known;
    }
    settings.watcher = both(settings.watcher, std::move(watch));
    return settings;
}

}  // namespace

server_access::server_access(config settings, const run_choices& choices, const std::vector<endpoint>& known)
    : watch_{std::make_shared<node_watch>()},
      runner_{prepared(std::move(settings), known, watch_), choices},
      is_one_node_{choices.to && !choices.to->many()} {
    const config& used = runner_.servers().settings();
    if (choices.to && is_one_node_) {
        named_.emplace(used, choices.to->nodes().at(0));
    } else if (const named_node* const node = runner_.servers().named(time_limit{used.command_timeout})) {
        named_.emplace(used, node->address);
        // A cluster without a topology needs a prompt most. Commands that depend on it report the error.
        if (!node->refusal && node->has_peers) static_cast<void>(routed().try_execute(topology_refresh()));
    }
}

client& server_access::routed() {
    if (named_ && is_one_node_) return named_->server();
    return runner_.servers().get(time_limit{runner_.servers().settings().command_timeout});
}

client& server_access::named() {
    return named_ ? named_->server() : routed();
}

std::vector<endpoint> server_access::cluster_nodes() {
    std::vector<endpoint> all;
    if (const cluster* const nodes = runner_.servers().of_cluster()) {
        for (const node_info& node : nodes->topology()->nodes()) all.push_back(node.address);
    }
    return all;
}

bool server_access::has_several_nodes() {
    const config& used = runner_.servers().settings();
    return !is_one_node_ && (used.cluster || !used.service.empty() || !used.replicas.empty());
}

std::optional<endpoint> server_access::last_node() const {
    return watch_->last();
}

}  // namespace valkeyxx::cli::prompt
