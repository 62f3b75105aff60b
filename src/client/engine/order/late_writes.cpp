#include "client/engine/order/late_writes.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "client/engine/engine.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto between_tries = 100ms;
constexpr std::size_t most_kept = 64;  // connections whose state is known, for writes without a deadline

}  // namespace

// First checks that the ID still belongs to the same connection: after a restart, the server uses the same IDs again.
class late_writes::connection_killer final : public std::enable_shared_from_this<connection_killer>, private timed {
  public:
    connection_killer(engine& e, std::uint32_t number, const connection_end& of, io::time_point until)
        : engine_{e}, number_{number}, client_{of.client_id}, since_{of.since}, until_{until}, node_{of.node} {}

    [[nodiscard]] std::uint32_t number() const noexcept { return number_; }
    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    [[nodiscard]] state stop() {
        if (state_ != state::elsewhere) return state_;
        state_ = client_ == 0 ? state::possible : state::open;
        try {
            if (client_ != 0) begin();  // This may change the state.
        } catch (const std::bad_alloc&) {
            engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
        }
        return state_;
    }
    /// Whether no answer is awaited.
    [[nodiscard]] bool over() const noexcept { return state_ != state::open; }
    [[nodiscard]] io::time_point until() const noexcept { return until_; }

    std::vector<std::uint32_t> earlier;  // see join()

  private:
    // The writes have gone to the successor of a primary that was replaced. If one returns, stop() begins again.
    void on_due(io::time_point /*now*/) override {
        if (engine_.router().is_primary(node_) || engine_.router().is_new_node(node_)) {
            begin();
        } else {
            end(state::elsewhere);
        }
    }
    void begin() {
        asked_ = io::clock::now();
        ask(command_id::client_list);
    }
    void ask(command_id what) {
        engine_.queries().ask(node_, routing::about_connections(what, {&client_, 1}), until_,
                              [self = shared_from_this(), what](const auto& answer) { self->told(what, answer); });
    }
    void told(command_id what, const result<reply_view>& answer) {
        if (!answer) return refused(answer.error(), routing::outcome_of(answer));
        const bool is_list = answer->kind() == value_kind::bulk_string || answer->kind() == value_kind::verbatim_string;
        if (what == command_id::client_list ? !is_list : answer->kind() != value_kind::integer) {
            return refused(error{errc::unexpected_reply, "the answer does not show whether the connection is closed"},
                           routing::query_outcome::unsupported);
        }
        // Not the time of the answer, which the client may read much later than the server has written it.
        const auto connected_for = std::chrono::floor<std::chrono::seconds>(asked_ - since_);
        if (what == command_id::client_list && topology::is_same_client(*answer, client_, connected_for))
            return ask(command_id::client_kill);
        end(state::prevented);  // The connection has been closed, or did not exist any more.
    }
    void refused(const error& why, routing::query_outcome outcome) {
        const bool answered = outcome != routing::query_outcome::unreachable;
        const bool passes = !answered || outcome == routing::query_outcome::busy;
        const auto again = io::clock::now() + between_tries;
        if (passes && again < until_ && !engine_.closed()) {
            engine_.timers().add(*this, again);
            return;
        }
        if (engine_.report().active() && answered) {
            engine_.report().tell(&observer::happened, {.name = "late_write_possible",
                                                        .level = log_level::warning,
                                                        .node = &engine_.router().at(node_),
                                                        .why = &why});
        }
        end(state::possible);
    }
    void end(state how) noexcept {
        state_ = how;
        engine_.order().release_all();
    }

    engine& engine_;
    std::uint32_t number_;
    std::int64_t client_;
    io::time_point since_;
    io::time_point asked_{};
    io::time_point until_;
    routing::node_id node_;
    state state_ = state::elsewhere;
};

// What holds for a write that was on two connections.
late_writes::state late_writes::worse(state a, state b) noexcept {
    for (const state s : {state::possible, state::open, state::elsewhere}) {
        if (a == s || b == s) return s;
    }
    return state::prevented;
}

late_writes::late_writes(engine& e) noexcept : engine_{e} {}
late_writes::~late_writes() = default;

std::uint32_t late_writes::add(const connection_end& of, io::time_point until) {
    const auto now = io::clock::now();
    const auto endless = [](const auto& k) { return k->until() > io::time_point::max() - 1h; };
    auto left = static_cast<std::size_t>(std::count_if(all_.begin(), all_.end(), endless));
    std::erase_if(all_,
                  [&](const auto& k) { return k->over() && (k->until() < now || (endless(k) && left-- > most_kept)); });
    if (++made_ == 0) ++made_;
    all_.push_back(std::make_shared<connection_killer>(engine_, made_, of, until));
    return made_;
}

auto late_writes::before(std::uint32_t number, routing::node_id next) -> state {
    const auto found = std::find_if(all_.begin(), all_.end(), [=](const auto& k) { return k->number() == number; });
    if (found == all_.end()) return state::possible;
    state all = (*found)->node() == next ? (*found)->stop() : state::elsewhere;
    for (const std::uint32_t other : std::vector{(*found)->earlier}) all = worse(all, before(other, next));
    return all;
}

void late_writes::join(std::uint32_t number, std::uint32_t earlier) {
    const auto found = std::find_if(all_.begin(), all_.end(), [=](const auto& k) { return k->number() == number; });
    auto& known = (*found)->earlier;
    if (number != earlier && std::find(known.begin(), known.end(), earlier) == known.end()) known.push_back(earlier);
}

}  // namespace valkeyxx::clients
