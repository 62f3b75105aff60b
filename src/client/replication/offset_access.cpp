#include "client/replication/offset_access.hpp"

#include <chrono>
#include <optional>

#include <boost/intrusive/list.hpp>

#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "routing/replication/confirmation_rules.hpp"

namespace valkeyxx::clients {

class offset_access::question final : private request_holder {
  public:
    question(engine& e, routing::node_id node)
        : engine_{e},
          query_{e, node, routing::query_of(routing::question::info_replication),
                 [this](const auto& answer) { told(answer); }} {}

    [[nodiscard]] bool admits(request& r) {
        const auto now = io::clock::now();
        if (now < ask_from_) return true;
        r.move_to(*this);
        waiting_.push_back(r);
        if (!query_.under_way()) query_.ask(now + engine_.settings().connect_timeout);
        return false;
    }
    void refused() noexcept { ask_from_ = io::time_point::min(); }

  private:
    void remove(request& r) noexcept override {
        waiting_.erase(waiting_.iterator_to(r));
        r.move_to(request::place::nowhere);
    }
    void give_up(engine& e, request& r, giving_up why) override {
        remove(r);
        r.waited.reason = wait_reason::earlier;
        end_unsent(e, r, why);
    }
    // If the node does not say, writes are sent without an answer for a second.
    void told(const result<reply_view>& answer) {
        const std::optional<error> refusal = routing::why_no_offsets(answer);
        const bool is_refused = refusal.has_value();
        if (!is_refused) ask_from_ = answer ? io::time_point::max() : io::clock::now() + std::chrono::seconds{1};
        while (!waiting_.empty()) {
            request& r = waiting_.front();
            remove(r);
            if (is_refused || engine_.closed()) {
                engine_.fail(r, is_refused ? *refusal : engine_.end_reason(), executed::no);
                continue;
            }
            engine_.proceed(r, [&] { engine_.recovery().start_again(r); });
        }
    }

    engine& engine_;
    internal_query query_;
    boost::intrusive::list<request> waiting_;
    io::time_point ask_from_ = io::time_point::min();
};

offset_access::offset_access(engine& e) noexcept : engine_{e} {}

offset_access::~offset_access() = default;

bool offset_access::admits(request& r, routing::node_id node) {
    auto found = questions_.find(node);
    if (found == questions_.end()) found = questions_.emplace(node, std::make_unique<question>(engine_, node)).first;
    return found->second->admits(r);
}

void offset_access::refused_by(routing::node_id node) noexcept {
    if (const auto found = questions_.find(node); found != questions_.end()) found->second->refused();
}

}  // namespace valkeyxx::clients
