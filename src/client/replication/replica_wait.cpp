#include "client/replication/replica_wait.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"
#include "client/connection/wrapped_command.hpp"
#include "resp/server_error.hpp"
#include "routing/own_queries.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/offset_memory.hpp"
#include "routing/retry/redirect.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;
using routing::doubtful_writes;

constexpr int more_than_any_has = 1000;  // replicas

constexpr auto pause_if_busy = 50ms;

}  // namespace

replica_wait* replica_wait::of(const connection& c) noexcept {
    return static_cast<replica_wait*>(c.replicas_asked_by());
}

void replica_wait::attach(std::shared_ptr<connection> to) noexcept {
    on_ = std::move(to);
    on_->set_replica_listener(this);
}

std::shared_ptr<connection> replica_wait::detach() noexcept {
    assert(count_ == 0);
    on_->set_replica_listener(nullptr);
    stop();
    due_ = 0;
    is_lost_ = false;
    return std::exchange(on_, nullptr);
}

void replica_wait::stop() noexcept {
    timer_queue::remove(*this);
    doubts_.lost(name_);
    lowest_ = rounds_ = last_count_ = 0;
    needs_offsets_ = prompts_ = false;
    offsets_.reset();
}

bool replica_wait::is_idle() const noexcept {
    return is_lost_ || (lowest_ == 0 && due_ == 0 && on_->backlog() == 0 && !on_->connecting());
}

// --- writes ---

void replica_wait::need(int replicas, io::time_point deadline) noexcept {
    if (lowest_ == 0 && context_.report().active()) began_ = io::clock::now();
    lowest_ = replicas;
    first_deadline_ = deadline;
}

void replica_wait::keep(request& write, reply_view reply, bool is_covered) {
    if (kept_.size() >= 2 * count_ + 64) close_gaps();
    kept k{.write = &write, .large = nullptr};
    if (const std::string_view text = reply.text(); !reply.is_aggregate() && text.size() <= k.text.size()) {
        k.node = *reply.node();
        k.node.at = 0;
        std::copy(text.begin(), text.end(), k.text.begin());
    } else {
        k.large = std::make_unique<value>(reply);
    }
    const bool blocks = write.facts().how == handling::blocks;
    if (blocks) k.until = io::clock::now() + context_.settings().command_timeout;
    k.is_covered = is_covered;
    if (!is_covered && (blocks || write.may_have_run_before() || !on_->history().lacks_offsets())) {
        k.offset = kept::unknown;
        needs_offsets_ = true;
    }
    // A replica that has this write has all that the earlier ones have found.
    for (auto earlier = kept_.rbegin(); is_covered && earlier != kept_.rend() && !earlier->is_covered; ++earlier) {
        earlier->is_covered = true;
        earlier->offset = kept::by_wait;
    }
    k.is_script_at_replica = write.route.pinned != routing::no_node && context_.router().is_replica(on_->node()) &&
                             routing::runs_program(write.facts());
    kept_.push_back(std::move(k));
    write.position = kept_.size() - 1;
    write.move_to(*this);
    ++count_;
    bytes_ += write.wire_size();
    expect(write);
}

auto replica_wait::take(std::size_t index) noexcept -> kept {
    kept k = std::move(kept_[index]);
    kept_[index].write = nullptr;
    --count_;
    bytes_ -= k.write->wire_size();
    k.write->move_to(request::place::nowhere);
    return k;
}

void replica_wait::remove(request& write) noexcept {
    assert(write.is_held_by(*this) && kept_[write.position].write == &write);
    kept left = take(write.position);
    if (write.is_wrapped()) write.wrapped()->not_confirmed(std::move(left.large));
}

void replica_wait::owe(const request& write, std::uint64_t next_number) noexcept {
    owed_at_ = io::clock::now();
    doubts_.add(name_, {routing::keys_behind(write.facts(), context_.one_shard()), write.own().replicas()}, next_number,
                owed_at_);
}

bool replica_wait::has_write_for(routing::order_key keys) const noexcept {
    return std::ranges::any_of(kept_, [&](const kept& k) {
        return k.write != nullptr &&
               routing::may_share_keys(routing::keys_behind(k.write->facts(), context_.one_shard()), keys);
    });
}

void replica_wait::close_gaps() noexcept {
    std::erase_if(kept_, [](const kept& k) { return k.write == nullptr; });
    for (std::size_t i = 0; i < kept_.size(); ++i) kept_[i].write->position = i;
}

void replica_wait::fail(std::size_t index, const error& why, bool may_pass) noexcept {
    request& write = *kept_[index].write;
    remove(write);
    owner_.not_confirmed(write, why, may_pass);
}

void replica_wait::fail_all(const error& why, bool may_pass) noexcept {
    stop();
    for (std::size_t i = 0; i < kept_.size(); ++i) {
        if (kept_[i].write != nullptr) fail(i, why, may_pass);
    }
}

void replica_wait::lost(const error& why) noexcept {
    is_lost_ = true;
    due_ = 0;
    owner_.wait_has_ended(*on_);
    const bool by_itself = why == errc::connection_lost || context_.closed();
    fail_all(by_itself ? why : base::brief_error(errc::connection_lost, "the connection was closed after its reply"),
             true);
}

// --- asking ---

bool replica_wait::can_ask() const noexcept {
    return lowest_ != 0 && due_ == 0 && !scheduled() && on_->has_written_all();
}

// The first WAIT follows writes that have no replies yet. It ends before the connection would be suspected, and early
// enough to give a count for the error. A server may notice its end 100 ms late.
io::clock::duration replica_wait::slice(io::time_point now) const noexcept {
    const config& settings = context_.settings();
    if (prompts_) return 1ms * (1 << std::min(rounds_ - 1, 5));
    if (rounds_ == 0) return std::min<io::clock::duration>(settings.suspect_after, first_deadline_ - now) / 2;
    io::time_point last = now;
    for (const kept& k : kept_) last = k.write != nullptr ? std::max(last, k.deadline()) : last;
    io::clock::duration most = io::clock::duration{settings.command_timeout} / 2;  // a session may go on behind it
    if (settings.blocking_check_interval != 0ms)
        most = std::min<io::clock::duration>(most, settings.blocking_check_interval);
    return doubts_.wanted_on(name_) != 0 ? most : std::min(most, last - now);
}

void replica_wait::ask() noexcept {
    const auto self = on_;
    self->or_fail([this] { send(io::clock::now()); });
}

void replica_wait::send(io::time_point now) {
    const auto time = std::max(std::chrono::ceil<std::chrono::milliseconds>(slice(now)), 1ms);  // 0 would be no limit
    wait_error_.reset();
    info_error_.reset();
    has_offsets_ = needs_offsets_;
    has_info_ = has_offsets_ || ((count_ != 0 || rounds_ == 0) && on_->history().will_need_comparison(now));
    const std::string info_bytes =
        has_info_ ? routing::query_of(routing::question::info_replication).bytes : std::string{};
    if (has_offsets_) on_->ask_replicas(info_bytes);
    routing::wait_room room{};
    on_->ask_replicas(routing::wait_command(room, prompts_ ? more_than_any_has : lowest_, time));
    // An idle server notices the end of the time only when data arrives.
    if (rounds_ != 0) on_->last_question_blocks(now + time, prompts_ ? std::optional{now + time + 1ms} : std::nullopt);
    if (has_info_) on_->ask_replicas(info_bytes);
    due_ = has_offsets_ ? 3 : has_info_ ? 2 : 1;
}

// --- answers ---

void replica_wait::answered(reply_view reply) {
    assert(due_ != 0);
    if (--due_ == 0) owner_.wait_has_ended(*on_);
    if (has_info_ && due_ != 1) {
        read_offsets(reply);
    } else if (reply.is_error()) {
        wait_error_ = resp::read_server_error(reply.text());
    } else {
        found_ = static_cast<int>(std::clamp<std::int64_t>(reply.as_integer().value_or(0), 0, more_than_any_has));
    }
    if (due_ == 0) end_round();
}

void replica_wait::read_offsets(reply_view reply) {
    auto now = on_->history().compare(reply);
    if (!now) {
        info_error_ = std::move(now).error();
        return;
    }
    offsets_ = *std::move(now);
    for (kept& k : kept_) k.offset = k.offset == kept::unknown ? offsets_->produced : k.offset;
}

// A replica may leave between WAIT and INFO, so one contradiction proves nothing.
void replica_wait::check_offsets() noexcept {
    constexpr int enough = 3;
    const bool is_contradiction = prompts_ && !info_error_ && offsets_ && routing::are_imitated(*offsets_, found_);
    contradictions_ = is_contradiction ? contradictions_ + 1 : 0;
    if (contradictions_ < enough) return;
    info_error_ = routing::no_usable_offsets();
    on_->history().note_no_offsets(*info_error_);
    context_.connect_state_of(on_->node()).offsets.imitated();
}

void replica_wait::end_round() {
    const auto now = io::clock::now();
    const auto is_busy = [](const std::optional<error>& why) { return why && routing::is_busy(*why); };
    if (is_busy(wait_error_) || is_busy(info_error_)) {
        found_ = 0;  // so no write is confirmed
        if (is_busy(info_error_)) info_error_.reset();
        context_.timers().add(*this, now + pause_if_busy);
    } else if (wait_error_) {
        return refused(*std::exchange(wait_error_, std::nullopt));
    }
    check_offsets();
    const bool has_changed = info_error_ && *info_error_ == errc::connection_lost;
    if (on_->history().needs_comparison(now) && has_changed) return fail_all(error{*info_error_}, true);
    const bool is_same_history = has_info_ || !on_->history().needs_comparison(now);
    on_->history().wait_has_ended(now);
    if (!doubts_.empty()) doubts_.counted(name_, found_);
    std::size_t confirmed = 0;
    for (std::size_t i = 0; i < kept_.size(); ++i) {
        if (kept_[i].write == nullptr) continue;
        if (is_same_history && is_confirmed(kept_[i], now)) {
            const kept k = take(i);
            ++confirmed;
            owner_.confirmed(*k.write, k.reply());
        } else if (info_error_ && kept_[i].offset != kept::by_wait) {
            fail(i, has_changed ? *info_error_ : routing::needs_info(*info_error_), has_changed);
        } else if (kept_[i].deadline() <= now && (is_same_history || found_ < kept_[i].write->own().replicas())) {
            owner_.give_up(*kept_[i].write, giving_up::expired);
        }
    }
    if (confirmed != 0 && context_.report().active()) {
        context_.report().tell(&observer::writes_confirmed, on_->at(), confirmed, now - began_);
    }
    if (!is_lost_) plan_next_round(now);
}

void replica_wait::refused(const error& why) {
    if (!routing::is_wait_at_replica(why)) return fail_all(why, routing::passes_by_itself(why));
    // A script for which the caller has chosen a replica has not changed anything.
    for (std::size_t i = 0; i < kept_.size(); ++i) {
        if (kept_[i].write == nullptr || !kept_[i].is_script_at_replica) continue;
        const kept k = take(i);
        owner_.confirmed(*k.write, k.reply());
    }
    fail_all(why, true);
}

bool replica_wait::is_confirmed(kept& k, io::time_point now) noexcept {
    const request& write = *k.write;
    const int replicas = write.own().replicas();
    if (found_ < replicas) return false;
    const bool is_covered = k.is_covered;
    if (is_covered && doubts_.empty()) [[likely]]
        return true;
    const doubtful_writes::write what{routing::keys_behind(write.facts(), context_.one_shard()), replicas};
    if (k.offset == kept::by_wait &&
        !is_covered) {  // The node tells no offsets, so only the client's own writes count.
        if (!doubts_.latest_for(what, now) && !owner_.has_other_write(*this, what.keys)) return true;
        k.offset = kept::unknown;
    }
    if (!is_covered && info_error_ && *info_error_ == errc::server_error) {
        const auto since = doubts_.latest_for(what, now);
        const bool is_own_doubt = write.facts().how == handling::blocks || write.may_have_run_before();
        if (is_own_doubt || (since && now - *since < doubtful_writes::longest)) return false;
    } else if (!is_covered) {
        if (k.offset == kept::unknown || !has_info_ || info_error_ || offsets_->count_from(k.offset) < replicas)
            return false;
    }
    doubts_.proved(what, write.number());
    return true;
}

void replica_wait::plan_next_round(io::time_point now) noexcept {
    close_gaps();
    if (!doubts_.empty() && now - owed_at_ > doubtful_writes::longest) doubts_.lost(name_);
    const int asked = std::exchange(lowest_, doubts_.wanted_on(name_));
    first_deadline_ = io::time_point::max();
    const bool had_offsets = std::exchange(needs_offsets_, false);
    for (const kept& k : kept_) {
        const int replicas = k.write->own().replicas();
        if (lowest_ == 0 || replicas < lowest_) need(replicas, k.write->deadline());
        needs_offsets_ = needs_offsets_ || k.offset != kept::by_wait;
    }
    const bool has_prompted = std::exchange(prompts_, had_offsets && needs_offsets_ && found_ >= lowest_);
    if (lowest_ == 0 || lowest_ > asked) {
        rounds_ = 0;
        prompts_ = false;
    } else {
        rounds_ = prompts_ && !has_prompted ? 1 : rounds_ + 1;
    }
    last_count_ = found_ < lowest_ ? found_ : 0;
}

}  // namespace valkeyxx::clients
