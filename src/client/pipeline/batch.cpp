#include "client/pipeline/batch.hpp"

#include <algorithm>
#include <forward_list>
#include <new>
#include <optional>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "client/fanout/fanout_choice.hpp"
#include "client/pipeline/batch_part.hpp"
#include "client/pipeline/batch_report.hpp"
#include "command_core/script_request.hpp"
#include "resp/size_reply.hpp"
#include "routing/option_rules.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx {
namespace detail {
namespace {

constexpr auto blocks = [](const auto& entry) { return entry.facts.how == handling::blocks; };

}  // namespace

void batch_deleter::operator()(batch* b) const noexcept {
    delete b;
}

batch& batch::of(pipeline_result& into) {
    if (!into.batch_) into.batch_.reset(new batch);
    return *into.batch_;
}

void batch::make_room(const pipeline& commands, pipeline_result& into) {
    const std::size_t size = commands.size();
    if (capacity_ < size) {
        capacity_ = 0;
        parts_ = std::make_unique<part[]>(size);
        capacity_ = size;
        for (std::size_t i = 0; i < size; ++i) parts_[i].belong_to(*this, i);
    }
    out_ = result_writer{into, commands};
    size_ = size;
}

void batch::prepare(std::size_t index) noexcept {
    const auto& entry = commands_->entries_[index];
    part& p = parts_[index];
    p.prepare();
    p.set_command({commands_->bytes_.data() + entry.at, entry.size}, entry.facts);
    p.set_memory(commands_->memory_of(index));
    p.set_deadline(usual_deadline_);
    if (!commands_->follows_) [[unlikely]]
        p.refuse_redirects();
    if (leases_) [[unlikely]]
        p.run_on(*leases_);
}

call_options batch::options_of(std::size_t index) const noexcept {
    const auto& entry = commands_->entries_[index];
    const call_options all = commands_->options_;
    call_options options = entry.options;
    const bool is_for_all = all.replicas() > options.replicas() || (all.unconfirmed() && options.replicas() == 0);
    if (is_for_all && routing::can_be_confirmed(entry.facts)) options.set_replicas(all.replicas());
    if (all.apart() || commands_->own_options_.apart()) options.set_apart();
    return options;
}

int batch::replicas_for(std::size_t index) const noexcept {
    return routing::replicas_for(commands_->entries_[index].facts, options_of(index), engine_->settings().confirmed_by);
}

bool batch::adopt_options(std::size_t index) noexcept {
    if (!engine_->preparer().adopt(parts_[index], options_of(index))) return false;
    deadline_ = std::min(deadline_, parts_[index].deadline());
    return true;
}

void batch::submit(std::size_t index) noexcept {
    const auto& entry = commands_->entries_[index];
    part& p = parts_[index];
    if (entry.options.any() || commands_->options_.any() || leases_) [[unlikely]] {
        if (!adopt_options(index)) return;
    }
    if (entry.target != 0) [[unlikely]] {
        clients::submit_to(*engine_, p, commands_->targets_[entry.target - 1], false);
    } else {
        engine_->submit(p);
    }
}

bool batch::may_need_groups() const noexcept {
    const auto reads = [](const auto& entry) {
        return entry.facts.repeatable && entry.facts.info->has(command_flags::readonly);
    };
    const auto& all = commands_->entries_;
    return commands_->once_ || (engine_->runs_once() && !std::all_of(all.begin(), all.end(), reads));
}

features::once_member batch::member_at(std::size_t index, std::forward_list<std::string>& scripts) const {
    const auto& entry = commands_->entries_[index];
    const part& p = parts_[index];
    std::string_view bytes = p.bytes();
    if (entry.facts.how == handling::script) bytes = scripts.emplace_front(as_eval_in_brief(bytes, p.script().text()));
    features::once_member made = features::member_of_pipeline(bytes, entry.facts, entry.options, entry.target != 0);
    made.borrowed = p.wire_size() - entry.size;
    made.is_confirmed = replicas_for(index) != 0 ||
                        (engine_->settings().min_replicas_acknowledging != 0 && routing::harmful_twice(entry.facts));
    return made;
}

std::vector<features::once_group> batch::make_groups() const {
    std::vector<features::once_member> all;
    std::forward_list<std::string> scripts;
    all.reserve(size_);
    for (std::size_t i = 0; i < size_; ++i) all.push_back(member_at(i, scripts));
    const clients::once_calls& once = clients::once_of(*engine_);
    const auto which = engine_->runs_once() ? features::once_scope::writes : features::once_scope::marked;
    // Groups by slot are right for a single server, too.
    auto groups = features::group_once(all, which, engine_->one_shard() && !once.may_meet_cluster(), once.key_places());
    if (!once.joins_slots() || std::ranges::none_of(all, &features::once_member::is_confirmed)) return groups;
    return features::join_slots(all, std::move(groups));
}

void batch::start_groups() noexcept {
    divided_.clear();
    try {
        groups_ = make_groups();
        calls_.assign(groups_.size(), nullptr);
    } catch (const std::bad_alloc&) {
        groups_.clear();  // then each command is sent by itself
    }
    for (features::once_group& one : groups_) {
        for (const auto index : one.commands) parts_[index].join(one);
    }
    for (std::size_t i = 0; i < size_; ++i) {
        features::once_group* const in = parts_[i].group();
        if (in == nullptr) {
            repeats_plainly_ = repeats_plainly_ || (engine_->runs_once() && commands_->entries_[i].facts.repeatable);
            submit(i);
        } else if (in->commands.front() == i) {
            group_request{*this, *in}.submit();
        }
    }
}

bool batch::must_end_before(const pipeline& next) const noexcept {
    const auto writes = [](const auto& entry) { return !entry.facts.info->has(command_flags::readonly); };
    return repeats_plainly_ && std::any_of(next.entries_.begin(), next.entries_.end(), writes);
}

void batch::start(clients::engine& e, const pipeline& commands, io::time_point deadline, owner& who, bool own_clock,
                  clients::caller* whose) noexcept {
    engine_ = &e;
    commands_ = &commands;
    own_caller_ = {};
    caller_ = whose != nullptr ? whose : &own_caller_;
    const bool continues = std::exchange(caller_->has_begun, true);
    e.order().begin_caller();
    owner_ = &who;
    has_report_ = false;
    usual_deadline_ = deadline_ = deadline;
    if (e.report().wants_commands()) began_ = io::clock::now();
    first_open_ = 0;
    open_.begin(size_);
    // If there is room for the first command, the others wait for room instead of failing, however many they are.
    let_in_ = continues || size_ == 0 || e.limits().has_room(1, commands.wire_size(0)) ||
              e.limits().has_room_after_pause(commands.wire_size(0)) ||
              e.limits().may_wait_behind_large(commands.entries_.front().facts, {size_, commands.bytes()});
    if (let_in_ && e.limits().large().is_large({size_, commands.bytes()})) [[unlikely]]
        e.limits().large().add(*this);
    leases_.reset();
    shares_.clear();
    stage_ = stage::last;
    repeats_plainly_ = has_limits_ = false;
    const bool is_usual = !commands.options_.any() && !commands.own_options_.any() && !e.apart().is_active();
    if (!is_usual && !choose_connections(whose != nullptr)) [[unlikely]] {
        one_done();
        return;
    }
    if (may_need_groups()) {
        for (std::size_t i = 0; i < size_; ++i) prepare(i);
        start_groups();
    } else {
        repeats_plainly_ = e.runs_once() && size_ != 0;
        start_each();
    }
    if (commands.bytes() >= routing::least_large_transfer) [[unlikely]]
        e.apart().transfers().note_pipeline();
    if (leases_ && std::ranges::any_of(commands.entries_, blocks)) [[unlikely]] {
        first_leased_ = 0;
        stage_ = stage::with_blocking;
    }
    if (!own_clock && !open_.all_done()) e.timers().add(*this, deadline_);
    one_done();
}

// All commands use the same leases, so that they keep their order.
void batch::lease_connections(bool asked) {
    engine_->apart().review();
    const routing::lease_reason reason = engine_->apart().reason_for(commands_->entries_, asked);
    const auto is_confirmed = [this](const auto& entry) {
        return entry.options.replicas() != 0 || commands_->options_.replicas() != 0;
    };
    if (reason == routing::lease_reason::none ||
        (reason == routing::lease_reason::past_transfer && std::ranges::any_of(commands_->entries_, is_confirmed)))
        return;
    leases_ = std::make_unique<clients::call_leases>(*engine_, reason);
    stage_ = stage::with_leases;
}

bool batch::choose_connections(bool stream) noexcept {
    call_options all = commands_->options_;
    if (commands_->own_options_.apart()) all.set_apart();
    std::optional<error> why;
    try {
        const command_facts any_command{.info = &info_of(command_id::raw)};
        why = routing::objection_to(all, any_command,
                                    {.way = stream ? routing::call_way::stream : routing::call_way::pipeline});
        if (!why && !stream) lease_connections(all.apart());
    } catch (const std::bad_alloc&) {
        why = base::no_memory(executed::no);
    }
    if (!why) return true;
    for (std::size_t i = 0; i < size_; ++i) {
        prepare(i);
        engine_->refuse(parts_[i], *why);
    }
    return false;
}

void batch::return_connections() noexcept {
    leases_->give_back();
    stage_ = stage::last;
    open_.begin(0);
    one_done();
}

// A command that blocks takes a connection of its own. It may wait for one of these, and for ever.
void batch::return_connections_early() noexcept {
    for (; first_leased_ < size_; ++first_leased_) {
        if (!parts_[first_leased_].has_result() && !blocks(commands_->entries_[first_leased_])) return;
    }
    stage_ = stage::last;
    leases_->give_back();
}

void* batch::started() noexcept {
    if (size_ < 2) return nullptr;
    if (!has_report_) {
        batch_report* const report = batch_report::begin(*engine_, *owner_, size_);
        if (report == nullptr) return nullptr;
        owner_ = report;
        has_report_ = true;
    }
    return static_cast<batch_report*>(owner_)->started();
}

void batch::store_in_buffer(std::size_t index, reply_view reply) noexcept {
    resp::size_reply room;
    if (const auto size = room.fill(parts_[index].buffer(), reply)) {
        out_.store(index, *size);
    } else {
        out_.store(index, engine_->with_circumstances(parts_[index], size.error(), executed::yes));
    }
}

void batch::store(std::size_t index, error why) noexcept {
    out_.store(index, std::move(why));
    parts_[index].note_result();
    one_done();
}

clients::connection* batch::awaited() noexcept {
    if (clients::connection* const on = shares_.first_awaited()) return on;
    while (first_open_ < size_ && !parts_[first_open_].under_way()) ++first_open_;
    return first_open_ < size_ ? parts_[first_open_].in_flight_on() : nullptr;
}

void batch::postpone(io::clock::duration by) noexcept {
    if (has_limits_) track_all();  // within() counts from the start
    const auto before = std::exchange(usual_deadline_, usual_deadline_ + by);
    deadline_ = usual_deadline_;
    for (std::size_t i = 0; i < size_; ++i) {
        part& p = parts_[i];
        if (!p.under_way()) continue;
        if (p.deadline() == before) p.postpone(usual_deadline_);
        deadline_ = std::min(deadline_, p.deadline());
    }
}

void batch::expire(io::time_point now) noexcept {
    open_.hold();  // the owner is notified after the loop, not within it
    track_all();
    auto next = io::time_point::max();
    for (std::size_t i = 0; i < size_; ++i) {
        if (!parts_[i].under_way()) continue;
        if (parts_[i].deadline() <= now || engine_->inherited()) {
            engine_->expire(parts_[i]);
        } else {
            next = std::min(next, parts_[i].deadline());
        }
    }
    deadline_ = next;
    one_done();
}

// From the last to the first: otherwise a waiting command would take the room of a cancelled one before it.
void batch::cancel() noexcept {
    open_.hold();
    track_all();
    for (std::size_t i = size_; i-- != 0;) {
        if (parts_[i].under_way()) engine_->give_up(parts_[i], clients::giving_up::cancelled);
    }
    one_done();
}

bool batch::unnoticed() noexcept {
    track_all();
    for (std::size_t i = 0; i < size_; ++i) {  // the parts of plain requests that have ended were never prepared
        const bool reads = commands_->entries_[i].facts.info->has(command_flags::readonly);
        if (parts_[i].under_way() ? !clients::is_unnoticed(parts_[i]) : !reads) return false;
    }
    return true;
}

// Which of its commands are left is not known, so all their bytes count.
clients::call_size batch::unfinished() const noexcept {
    return {.commands = std::min(open_.count(), size_), .bytes = commands_->bytes()};
}

void batch::on_due(io::time_point now) noexcept {
    expire(now);
    if (!open_.over()) engine_->timers().add(*this, deadline_);
}

}  // namespace detail

pipeline_result::pipeline_result() = default;
pipeline_result::pipeline_result(pipeline_result&&) noexcept = default;
pipeline_result& pipeline_result::operator=(pipeline_result&&) noexcept = default;
pipeline_result::~pipeline_result() = default;

}  // namespace valkeyxx
