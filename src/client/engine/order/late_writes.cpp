#include "client/engine/order/late_writes.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "command_core/table.hpp"
#include "routing/retry/redirect.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto between_tries = 100ms;
constexpr std::size_t most_kept = 64;  // connections whose state is known, for writes without a deadline

}  // namespace

// First checks that the ID still belongs to the same connection: after a restart, the server uses the same IDs again.
class late_writes::connection_killer final : private timed {
  public:
    connection_killer(engine& e, std::uint32_t number, const connection_end& of, io::time_point until)
        : engine_{e},
          number_{number},
          client_{of.client_id},
          since_{of.since},
          until_{until},
          list_{e, of.node, internal_query::about_connections(command_id::client_list, {&client_, 1}),
                [this](const auto& answer) { listed(answer); }},
          kill_{e, of.node, internal_query::about_connections(command_id::client_kill, {&client_, 1}),
                [this](const auto& answer) { killed(answer); }} {}

    [[nodiscard]] std::uint32_t number() const noexcept { return number_; }
    [[nodiscard]] routing::node_id node() const noexcept { return list_.node(); }
    [[nodiscard]] state stop() {
        if (state_ != state::elsewhere) return state_;
        state_ = client_ == 0 ? state::possible : state::open;
        if (client_ != 0) ask();  // may set the state
        return state_;
    }
    /// Whether it may be destroyed.
    [[nodiscard]] bool over() const noexcept {
        return state_ != state::open && list_.idle() && kill_.idle() && !telling_;
    }
    [[nodiscard]] io::time_point until() const noexcept { return until_; }

    std::vector<std::uint32_t> earlier;  // see join()

  private:
    void ask() noexcept {
        asked_ = io::clock::now();
        list_.ask(until_);
    }
    void listed(const result<reply_view>& answer) {
        if (!answer) {
            refused(answer.error());
            return;
        }
        // Not the time of the answer, which the client may read much later than the server has written it.
        const auto connected_for = std::chrono::floor<std::chrono::seconds>(asked_ - since_);
        if (topology::is_same_client(*answer, client_, connected_for)) {
            kill_.ask(until_);
        } else {
            end(state::prevented);
        }
    }
    void killed(const result<reply_view>& answer) {
        if (answer) {
            end(state::prevented);  // also if the connection did not exist any more
        } else {
            refused(answer.error());
        }
    }
    void refused(const error& why) {
        const bool answered = why == errc::server_error || why == errc::access_denied;
        const bool passes = !answered || routing::may_answer_later(why);
        const auto again = io::clock::now() + between_tries;
        if (passes && again < until_ && !engine_.closed()) {
            engine_.timers().add(*this, again);
            return;
        }
        if (engine_.report().active() && answered) {
            engine_.report().tell(&observer::happened, {.name = "late_write_possible",
                                                        .level = log_level::warning,
                                                        .node = &engine_.router().at(list_.node()),
                                                        .why = &why});
        }
        end(state::possible);
    }
    void on_due(io::time_point /*now*/) noexcept override { ask(); }
    void end(state how) noexcept {
        state_ = how;
        telling_ = true;
        engine_.order().release_all();
        telling_ = false;
    }

    engine& engine_;
    std::uint32_t number_;
    std::int64_t client_;
    io::time_point since_;
    io::time_point asked_{};
    io::time_point until_;
    internal_query list_;
    internal_query kill_;
    state state_ = state::elsewhere;
    bool telling_ = false;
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
    all_.push_back(std::make_unique<connection_killer>(engine_, made_, of, until));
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
