#include "client/exactly_once/eviction_check.hpp"

#include <string>
#include <string_view>

#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

eviction_check::eviction_check(engine& e) noexcept : engine_{e} {}
eviction_check::~eviction_check() = default;

void eviction_check::check(routing::node_id node) {
    if (!engine_.report().active() || (node < asked_.size() && asked_[node])) return;
    if (node >= asked_.size()) asked_.resize(node + std::size_t{1});
    const auto tell = [this, node](const result<reply_view>& answer) {
        if (!answer) return;  // the user may not run INFO: the manual names the condition
        const std::string policy = std::string{topology::read_eviction_policy(answer->text())};
        if (policy.empty()) return;
        const error why{
            errc::server_error,
            "maxmemory-policy is " + policy + ": the server may forget which commands have run; it must be noeviction"};
        engine_.report().tell(&observer::happened, {.name = "once_records_evictable",
                                                    .level = log_level::warning,
                                                    .node = &engine_.router().at(node),
                                                    .why = &why});
    };
    asked_[node] = std::make_unique<internal_query>(
        engine_, node, internal_query::plain("*2\r\n$4\r\nINFO\r\n$6\r\nmemory\r\n", command_id::info), tell);
    asked_[node]->ask(engine_.default_deadline());
}

}  // namespace valkeyxx::clients
