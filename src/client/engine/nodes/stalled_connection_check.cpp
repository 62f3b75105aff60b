#include "client/engine/nodes/stalled_connection_check.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "command_core/table.hpp"
#include "routing/retry/redirect.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

// Asks one node about its connections, one at a time: about those for reads from replicas, or about the others.
class stalled_connection_check::question final {
  public:
    question(engine& e, const connection& about)
        : query_{e, about.node(), {}, [this](const auto& answer) { told(answer); }, about.reading()} {}

    [[nodiscard]] bool is_for(const connection& c) const noexcept {
        return query_.node() == c.node() && query_.route.by_reader == c.reading();
    }
    [[nodiscard]] bool may_be_asked() const noexcept { return !query_.under_way() && tells_; }

    void ask(connection& about, io::time_point now, io::time_point deadline) {
        about_ = about.weak_from_this();
        generation_ = about.generation();
        oldest_ = about.oldest();
        client_ = about.client_id();
        connected_for_ = std::chrono::floor<std::chrono::seconds>(now - about.ready_at());
        query_.ask(internal_query::about_connection(command_id::client_list, client_), deadline);
    }

  private:
    void told(const result<reply_view>& answer) {
        if (!answer) {
            // A running script or loading data is temporary. Otherwise the user lacks the permission (NOPERM), or the
            // server does not know the command.
            const error& why = answer.error();
            if (why == errc::server_error) tells_ = routing::may_answer_later(why);
            return;
        }
        const auto work = topology::read_client_work(*answer, client_, connected_for_);
        tells_ = work.has_value();
        const auto c = about_.lock();
        if (!tells_ || !c || c->generation() != generation_) return;
        const auto before = std::exchange(last_, seen{client_, *work});
        const bool same = before && before->client == client_;
        switch (topology::outlook_of(*work, same ? std::optional{before->work} : std::nullopt)) {
            case topology::outlook::replies:
                c->reassure();
                break;
            case topology::outlook::nothing:
                // The oldest command was sent before the question. It has reached the node by now, or never will.
                if (c->oldest() == oldest_) c->doubt(connection::doubt_by::server, io::clock::now());
                break;
            case topology::outlook::unclear:  // an existing doubt remains
                break;
        }
    }

    struct seen {
        std::int64_t client;
        topology::client_work work;
    };

    internal_query query_;
    std::weak_ptr<connection> about_;
    std::uint64_t generation_ = 0;
    std::uint64_t oldest_ = 0;
    std::int64_t client_ = 0;
    std::chrono::seconds connected_for_{};
    std::optional<seen> last_;
    bool tells_ = true;
};

stalled_connection_check::stalled_connection_check(engine& e) noexcept : engine_{e} {}
stalled_connection_check::~stalled_connection_check() = default;

void stalled_connection_check::check(connection& c, io::time_point now) {
    if (c.client_id() == 0 || engine_.is_sentinel(c.node())) return;
    auto found = std::find_if(questions_.begin(), questions_.end(), [&c](const auto& q) { return q->is_for(c); });
    if (found == questions_.end()) {
        questions_.push_back(std::make_unique<question>(engine_, c));
        found = questions_.end() - 1;
    }
    if ((*found)->may_be_asked()) (*found)->ask(c, now, now + engine_.settings().connect_timeout);
}

}  // namespace valkeyxx::clients
