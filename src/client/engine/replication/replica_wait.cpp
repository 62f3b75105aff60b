#include "client/engine/replication/replica_wait.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <limits>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "resp/encoder.hpp"
#include "routing/replication/replication.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::clients {
namespace {

error connection_of_write_ended() noexcept {
    return base::brief_error(errc::connection_lost, "the connection was lost after its reply");
}

}  // namespace

// What the call has at one node.
struct replica_wait::link {
    link(replica_wait& of, routing::node_id at, connection_lease& own)
        : node{at}, lease{own}, wait{of.engine_, of, of.links_.size()} {}

    routing::node_id node;
    connection_lease& lease;
    child_request wait;
    std::string command;  // of `wait`
    std::optional<error> problem;
    std::int64_t found = std::numeric_limits<std::int64_t>::max();  // the lowest count
    std::uint64_t write_number = 0;
    bool of_session = false;  // the connection is not ours
    bool uncounted = false;   // there are writes that no WAIT follows yet
};

replica_wait::replica_wait(engine& e, owner& who, int replicas, bool own_clock) noexcept
    : call_leases{e, routing::lease_reason::confirmed}, owner_{who}, replicas_{replicas}, own_clock_{own_clock} {}

replica_wait::~replica_wait() = default;

auto replica_wait::find(routing::node_id node) const noexcept -> link* {
    const auto found = std::find_if(links_.begin(), links_.end(), [node](const auto& l) { return l->node == node; });
    return found != links_.end() ? found->get() : nullptr;
}

// A connection stays until WAIT has counted its writes.
connection_lease& replica_wait::lease_for(routing::node_id node) {
    link* const at = find(node);
    if (at == nullptr)
        return links_.emplace_back(std::make_unique<link>(*this, node, call_leases::lease_for(node)))->lease;
    const connection* const on = at->lease.on.get();
    if (on == nullptr || on->connecting() || at->lease.in_wait) return at->lease;
    if (!on->ready() && std::exchange(at->uncounted, false)) at->problem = connection_of_write_ended();
    return at->uncounted ? at->lease : call_leases::lease_for(node);
}

void replica_wait::written(const request& r, connection& on) noexcept {
    link& at = *find(on.node());
    if (r.session() != nullptr) {
        at.lease.on = on.shared_from_this();
        at.of_session = true;
    }
    at.uncounted = true;
    at.write_number = r.number();
    // A command that blocks may have no deadline.
    const bool blocks = r.facts().how == handling::blocks;
    const auto usual = io::clock::now() + engine_.settings().command_timeout;
    deadline_ = std::max(deadline_, blocks ? std::min(r.deadline(), usual) : r.deadline());
    if (r.may_have_run_before() && !routing::is_replicated_each_time(r.facts())) {
        cannot_confirm(on.node(), base::brief_error(errc::connection_lost,
                                                    "it was repeated after a lost reply, and WAIT does not count for "
                                                    "its first run"));
    }
}

void replica_wait::cannot_confirm(routing::node_id node, const error& why) noexcept {
    if (link* const at = find(node); at != nullptr && !at->problem) at->problem = why;
}

void replica_wait::require(int replicas) noexcept {
    least_ = std::max(least_, replicas);
    replicas_ = std::max(replicas_, replicas);
}

void replica_wait::ask_nodes(bool also_busy) noexcept {
    ++depth_;
    // NOLINTNEXTLINE(modernize-loop-convert): a failure may send a request to another node, which adds a link
    for (std::size_t i = 0; i < links_.size(); ++i) {
        link& at = *links_[i];
        if (at.uncounted && !at.lease.in_wait && (also_busy || !at.lease.on || at.lease.on->backlog() == 0)) ask(at);
    }
    --depth_;
    end_if_over();
}

// The reply tells how many replicas have the writes. So it must arrive before the deadline.
void replica_wait::ask(link& at) noexcept try {
    if (engine_.inherited() || engine_.closed()) at.problem = engine_.end_reason();
    if (!at.problem && (!at.lease.on || !at.lease.on->ready())) at.problem = connection_of_write_ended();
    if (at.problem) {
        at.uncounted = false;
        return;
    }
    constexpr std::chrono::milliseconds longest_way{250};  // servers notice the end of the time up to 100 ms late
    const auto left = std::chrono::floor<std::chrono::milliseconds>(deadline_ - io::clock::now());
    const auto limit = left - std::min(left / 4, longest_way);
    const std::string replicas = std::to_string(replicas_);
    const std::string time = std::to_string(std::max<std::int64_t>(limit.count(), 1));  // 0 would be without end
    at.command.clear();
    resp::append_command(at.command, std::array<std::string_view, 3>{"WAIT", replicas, time});
    if (!own_clock_) engine_.timers().add(*this, deadline_);
    at.wait.follow_up(at.write_number, deadline_, *this);
    at.wait.set_command(at.command, {.info = &info_of(command_id::wait)});
    at.wait.pin(at.node);
    at.uncounted = false;
    at.lease.in_wait = true;
    engine_.submit(at.wait);
} catch (const std::bad_alloc&) {
    at.problem = base::no_memory(executed::yes);
    at.uncounted = false;
}

void replica_wait::counted(link& at, const result<reply_view>& answer) noexcept {
    at.lease.in_wait = false;
    const std::int64_t found = answer ? answer->as_integer().value_or(0) : 0;
    if (!answer) {
        at.problem = answer.error();
        at.uncounted = false;
    } else if (found < replicas_ && at.wait.deadline() < deadline_) {  // there is more time than it was given
        at.uncounted = true;
    } else {
        at.found = std::min(at.found, found);
    }
    ask_nodes(all_written_);
}

void replica_wait::all_written() noexcept {
    all_written_ = true;
    ask_nodes(true);
}

void replica_wait::give_up(giving_up why) noexcept {
    ++depth_;
    // NOLINTNEXTLINE(modernize-loop-convert): as in ask_nodes()
    for (std::size_t i = 0; i < links_.size(); ++i) links_[i]->wait.give_up(why);
    --depth_;
    end_if_over();
}

void replica_wait::postpone(io::time_point deadline) noexcept {
    deadline_ = std::max(deadline_, deadline);
}

void replica_wait::end_if_over() noexcept {
    if (!all_written_ || depth_ != 0) return;
    if (std::any_of(links_.begin(), links_.end(), [](const auto& l) { return l->lease.in_wait; })) return;
    all_written_ = false;
    return_connections();
    owner_.replicas_counted();
}

void replica_wait::return_connections() noexcept {
    if (engine_.inherited()) return;
    timer_queue::remove(*this);
    for (const auto& at : links_) {
        if (at->of_session) at->lease.on.reset();
    }
    give_back();
}

// The links stay, since one of them may be on the stack.
void replica_wait::reset() noexcept {
    return_connections();
    for (const auto& at : links_) {
        at->problem.reset();
        at->found = std::numeric_limits<std::int64_t>::max();
        at->uncounted = false;
    }
}

std::optional<error> replica_wait::failure(routing::node_id node, int replicas) const noexcept {
    const int wanted = std::max(replicas, least_);
    for (const auto& at : links_) {
        if ((node != routing::no_node && at->node != node) || (!at->problem && at->found >= wanted)) continue;
        const errc code = at->problem ? at->problem->which() : errc::timed_out;
        try {
            const std::string text = at->problem
                                         ? "the write has run, but no replica has confirmed it: " + at->problem->text()
                                         : std::to_string(at->found) + " of " + std::to_string(wanted) +
                                               " replicas have confirmed the write within the deadline";
            return error{{.code = code,
                          .text = text,
                          .node = engine_.router().at(at->node).text(),
                          .executed = executed::yes,
                          .server_code = at->problem ? std::string{at->problem->server_code()} : std::string{}}};
        } catch (const std::bad_alloc&) {
            return error{{.code = code, .executed = executed::yes}};
        }
    }
    return std::nullopt;
}

bool replica_wait::may_succeed_again() const noexcept {
    return !engine_.closed() && std::any_of(links_.begin(), links_.end(), [](const auto& l) {
        return l->problem && routing::may_confirm_later(*l->problem);
    });
}

}  // namespace valkeyxx::clients
