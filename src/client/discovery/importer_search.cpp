#include "client/discovery/importer_search.hpp"

#include <algorithm>
#include <new>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

io::clock::duration importer_search::patience() const noexcept {
    return std::min<io::clock::duration>(engine_.settings().connect_timeout, topology_updater::longest_question);
}

// A user who may not run CLUSTER NODES gets no such nodes.
void importer_search::start(const topology::view& reported) {
    view_ = &reported;
    const auto read = [this](std::size_t /*index*/, const result<reply_view>& answer) {
        const routing::query_outcome outcome = routing::outcome_of(answer);
        has_list_ = outcome != routing::query_outcome::busy && outcome != routing::query_outcome::unreachable;
        if (!has_list_) return;
        const reply_view list = answer ? *answer : reply_view{};
        found_.take_list(list, view_->map);
        unlisted_ = features::unlisted_nodes(*view_, list);
        const std::string& teller = engine_.router().host_of(view_->told_by);
        for (endpoint& replica : unlisted_.new_replicas) replica = engine_.router().meant(replica, teller);
    };
    ask({reported.told_by}, patience(), read, [this] { has_list_ ? ask_candidates() : done_(false); });
}

void importer_search::ask_candidates() {
    std::vector<routing::node_id> nodes;
    for (const node_info& node : found_.found()) nodes.push_back(engine_.router().named(node.address, view_->told_by));
    const auto read = [this](std::size_t index, const result<reply_view>& answer) {
        if (!answer) found_.note_silent(found_.found()[index].id);
    };
    ask(nodes, engine_.settings().suspect_after, read, [this] { found_.has_silent() ? ask_primaries() : done_(true); });
}

// If one of them does not answer, the commands fail there.
void importer_search::ask_primaries() {
    std::vector<routing::node_id> nodes;
    for (const shard_info& shard : view_->map.shards())
        nodes.push_back(engine_.router().named(shard.primary.address, view_->told_by));
    const auto read = [this](std::size_t /*index*/, const result<reply_view>& answer) {
        if (answer) found_.take_migrations(*answer);
    };
    ask(nodes, patience(), read, [this] { done_(true); });
}

void importer_search::ask(const std::vector<routing::node_id>& nodes, io::clock::duration limit, const reader& read,
                          const std::function<void()>& next) {
    const auto step = ++step_;
    open_ = nodes.size();
    if (open_ == 0) return next();
    const auto deadline = io::clock::now() + limit;
    // The last answer may come at once, and begin the next step.
    for (std::size_t i = 0; i < nodes.size() && step == step_; ++i) {
        const auto answered = [this, step, i, read, next](const result<reply_view>& answer) {
            if (step != step_ || engine_.closed()) return;
            try {
                read(i, answer);
                if (--open_ == 0) next();
            } catch (const std::bad_alloc&) {
                cancel();
                done_(false);
            }
        };
        engine_.queries().ask(nodes[i], routing::query_of(routing::question::cluster_nodes), deadline, answered);
    }
}

}  // namespace valkeyxx::clients
