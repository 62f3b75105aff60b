#include "client/exactly_once/once_call.hpp"

#include <algorithm>
#include <iterator>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "features/exactly_once/once_replies.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/needed_version.hpp"
#include "routing/retry/timeout_error.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

// The server keeps a record for this long after its last use, or for four times as long as a call may take.
constexpr std::chrono::milliseconds least_kept = 10min;
// Smaller replies stay in their records, since another call of a script would cost the server more than they do.
constexpr std::size_t least_trimmed = 4096;

}  // namespace

once_call::once_call(engine& e, request& whole, features::once_form how,
                     std::span<const features::once_member> commands, std::vector<request*> observed,
                     record_choice record)
    : engine_{e},
      whole_{whole},
      route_{whole.facts().route},
      reserved_{record.name == nullptr
                    ? std::optional{once_of(e).records.take(record.is_for_any_slot ? 0 : whole.facts().slot)}
                    : std::nullopt},
      attempts_{e, place_, reserved_, dialogue_for(how, commands, record.name)},
      observed_{std::move(observed)} {
    commands_.reserve(commands.size());
    for (const features::once_member& member : commands) commands_.push_back(member.facts->info->id);
    call_.facts() = whole.facts();
    call_.facts().how = handling::once_script;
    call_.facts().route = route_ == key_route::slot ? key_route::slot : key_route::cross_slot;
    call_.facts().repeatable = true;
    call_.order.named = record.name != nullptr;
    if (record.is_for_any_slot) attempts_.note_record_elsewhere();
    place_.call = &call_;
    place_.whole = &whole;
}

features::once_dialogue once_call::dialogue_for(features::once_form how,
                                                std::span<const features::once_member> commands,
                                                const features::once_name* name) const {
    const config& settings = engine_.settings();
    features::once_record record{
        .name = name != nullptr ? features::named_record(settings.once_prefix, whole_.facts().slot, name->text)
                                : once_of(engine_).records.name_of(*reserved_),
        .number = name != nullptr ? 1 : reserved_->number,
        .kept_for = std::max({least_kept, 4 * time_left(whole_.deadline()), name != nullptr ? name->kept_for : 0ms})};
    if (!features::is_script(how)) {
        const std::size_t most = features::most_packed({settings.max_reply_bytes, settings.max_reply_values});
        return {{how, std::move(record), commands, most}, nullptr, name != nullptr};
    }
    const auto script = once_of(engine_).script_with(routing::words_of(commands.front().bytes)[1]);
    const auto database = static_cast<std::uint64_t>(settings.database);
    return {{how, std::move(record), commands, database, *script}, script, name != nullptr};
}

once_call::~once_call() {
    leave_order();
    if (reserved_) once_of(engine_).records.give_back(*reserved_);
}

void once_call::prepare_call() {
    engine_.limits().count_substitute_of(whole_);
    call_.inherit(whole_);
    once_of(engine_).need_least_replicas(call_);
    call_.insist_on_primary();  // a group may begin with a read, and the record is written in any case
    enter_order();
    call_.set_command(dialogue_.request().bytes(), call_.facts());
}

void once_call::start() {
    prepare_call();
    engine_.submit(call_);
}

void once_call::start_after(const once_call& refused, const error& why) noexcept {
    engine_.proceed(call_, [&] {
        prepare_call();
        call_.room.waits = true;  // It takes the room of the refused request.
        if (refused.keep_order(call_, why)) engine_.submit(call_);
    });
}

void once_call::leave_out(std::size_t nth, const request& of) {
    dialogue_.leave_out(nth);
    std::erase(observed_, &of);
}

bool once_call::is_worth_splitting(const error& why) const noexcept {
    return attempts_.is_refused() && !why.may_have_run() && !engine_.closed() &&
           attempts_.is_due_to_sharing(why.text());
}

void once_call::start_with_own_record(const error& why) noexcept {
    once_call* next = nullptr;
    try {
        next = &substitute_alone(engine_, whole_);
    } catch (const std::bad_alloc&) {
        return fail(why);
    }
    release();
    next->start_after(*this, why);
}

void once_call::enter_order() {
    const bool by_key = !engine_.is_synchronous() && !whole_.own().apart() && !features::is_of_pattern(whole_.facts());
    const bool is_followed_anyway = engine_.runs_once() && call_.is_confirmed();
    engine_.order().once_calls().enter(place_, by_key, attempts_.has_record_elsewhere() && !is_followed_anyway);
    if (!call_.order.named || attempts_.earlier().empty()) return;
    features::once_records& records = once_of(engine_).records;
    reserved_ = records.take(whole_.facts().slot);
    attempts_.set_mark({.name = records.name_of(*reserved_), .number = reserved_->number});
}

void once_call::leave_order() noexcept {
    if (!place_.has_joined()) return;  // the engine may be gone
    engine_.order().once_calls().leave(place_);
    attempts_.release_earlier_records();
}

void once_call::give_up(giving_up why) noexcept {
    sent_->give_up(why);
}

void once_call::postpone(io::time_point deadline) noexcept {
    sent_->postpone(deadline);
}

bool once_call::unnoticed() const noexcept {
    return is_unnoticed(*sent_);
}

connection* once_call::awaited() const noexcept {
    return sent_->in_flight_on();
}

std::span<request* const> once_call::stands_for() const noexcept {
    return unrecorded_ ? std::span<request* const>{} : observed_;
}

void once_call::replied(child_request& child, reply_view result) noexcept {
    if (&child != &call_) {
        end(nullptr);
        return whole_.on_reply(result);
    }
    const auto status = features::status_of(result);
    if (!status || (!result.is_aggregate() && dialogue_.form() != features::once_form::one)) {
        fail(base::brief_error(errc::unexpected_reply, "the script that runs it once has returned something else"));
        return;
    }
    answered_by_ = call_.answered_by();
    attempts_.note_record();
    if (status == features::once_status::found || status == features::once_status::not_renewed) {
        engine_.counters().found_done += attempts_.shared_by() != nullptr ? attempts_.shared_by()->open_calls() : 1;
        engine_.report().tell(
            &observer::happened,
            {.name = "found_done", .level = log_level::debug, .node = &engine_.router().at(answered_by_)});
    }
    try {
        once_of(engine_).check_eviction(answered_by_);
    } catch (const std::bad_alloc&) {
        // The next call checks it.
    }
    deliver(features::reply_in(result));
}

void once_call::deliver(reply_view reply) noexcept {
    const bool is_script = features::is_script(dialogue_.form());
    if (!call_.order.named && features::wire_size(reply) >= least_trimmed) trim_record();
    std::vector<resp::node> room;
    try {
        if (reply.is_error()) {
            ++engine_.tally(answered_by_).errors;
            const error why = routing::read_error_to(whole_.bytes(), reply.text());
            return fail(engine_.with_circumstances(call_, why, executed::yes));
        }
        if (!is_script)
            reply = features::as_from_commands(commands_, !attempts_.is_single(), reply, dialogue_.protocol(), room);
    } catch (const std::bad_alloc&) {
        return fail(base::no_memory(executed::yes));
    }
    end(nullptr);
    whole_.on_reply(reply);
}

// A pattern relies on no order among its open calls.
bool once_call::does_without_record(const error& why) noexcept {
    if (!features::is_of_pattern(whole_.facts()) || !attempts_.is_refused() || why.may_have_run() || engine_.closed())
        return false;
    try {
        if (features::is_record_refused(why)) {
            once_of(engine_).note_refusal(whole_);
        } else if (!features::is_moving_slot_error(why.text())) {
            return false;
        }
        unrecorded_ = std::make_unique<child_request>(engine_, *this);
        unrecorded_->take_over(whole_, whole_.facts());
    } catch (const std::bad_alloc&) {
        return false;  // it fails with the refusal
    }
    sent_ = unrecorded_.get();
    sent_->facts().route = route_;
    engine_.proceed(*sent_, [&] {
        engine_.count_commands(-1);
        engine_.dispatcher().start(*sent_);  // It takes the room of the refused request.
    });
    return true;
}

// The server has turned out to be a node of a cluster, where each part of `DEL a b` gets a record of its own.
bool once_call::is_split_by_cluster(const error& why) noexcept {
    if (route_ != key_route::cross_slot || engine_.one_shard() || engine_.closed() || why.may_have_run() ||
        dialogue_.form() != features::once_form::one || call_.order.named || !features::is_slot_refusal(why.text()))
        return false;
    release();
    whole_.facts().route = route_;
    whole_.move_to(request::place::nowhere);
    engine_.turns().retire(std::move(whole_.route.substitute));
    engine_.proceed(whole_, [this] { engine_.dispatcher().start_in_cluster(whole_); });
    return true;
}

// The refusal may also concern one command of a transaction, or a key of the user's script.
error once_call::with_remedy(const error& why) const {
    const bool is_for_one_command =
        dialogue_.form() == features::once_form::transaction && !dialogue_.beside_refusal().view().is_null();
    if (!attempts_.is_refused() || is_for_one_command || !features::is_record_refused(why)) return why;
    const char* const needs = features::is_script(dialogue_.form()) ? "also needs" : "needs";
    const error explained{{.code = why.which(),
                           .text = why.text() + " (an exactly-once write " + needs +
                                   " Lua and the rights for records: allow what docs/security.md lists. " +
                                   routing::way_without_record + ")",
                           .server_code = std::string{why.server_code()}}};
    return engine_.with_circumstances(call_, explained, executed::no);
}

// Later commands may be on the connection already. They are treated as after a lost script.
bool once_call::keep_order(child_request& again, const error& why) const {
    again.route.attempt = call_.route.attempt;
    again.route.last_error = why;
    // A write that was given up may have been for another command of a request that is divided.
    const bool may_be_overtaken =
        commands_.size() == 1 || again.has_caller() || engine_.fences().precede(again.facts());
    return engine_.order().returned(again, routing::comeback::refused, may_be_overtaken ? &call_ : nullptr);
}

void once_call::failed(child_request& child, error why) noexcept {
    if (&child != &call_) return fail(std::move(why));
    if (const auto& refusal = attempts_.overtaken(); refusal && features::is_gone_error(why.text()))
        return fail(engine_.with_circumstances(call_, *refusal, executed::unknown));
    if (attempts_.is_single() && is_worth_splitting(why)) return start_with_own_record(why);
    if (does_without_record(why) || is_split_by_cluster(why)) return;
    const value& beside = dialogue_.beside_refusal();
    const bool by_server = !why.server_code().empty();
    try {
        why = with_remedy(why);
        if (call_.waited.has_run) {
            if (const value* const result = attempts_.unconfirmed_result()) keep_replies(features::reply_in(*result));
        } else if (dialogue_.form() == features::once_form::transaction && by_server) {
            // If an error comes instead of the replies to a transaction, none of its commands has run.
            if (why.executed() == executed::yes) why = engine_.with_circumstances(call_, why, executed::no);
            const auto nth = static_cast<std::size_t>(beside.view().as_integer().value_or(0));
            if (nth != 0 && nth <= commands_.size()) {
                const error own = routing::with_needed_version(routing::queued_in(whole_.bytes())[nth - 1], why);
                why = engine_.with_circumstances(call_, own, why.executed())
                          .refusing(std::string{info_of(commands_[nth - 1]).name});
            }
        } else if (!why.may_have_run() && !call_.order.was_early) {  // else its reads may have missed a write
            keep_replies(beside);
        }
    } catch (const std::bad_alloc&) {
        // The error lacks the name, or the reads fail with the writes.
    }
    if (!call_.order.named && why == errc::protocol_error) {  // the reply is above the limits
        answered_by_ = call_.answered_by();
        trim_record();
    }
    fail(std::move(why));
}

void once_call::keep_replies(reply_view replies) {
    if (replies_ == nullptr || replies.size() != commands_.size()) return;
    std::vector<resp::node> room;
    replies_->emplace(features::as_from_commands(commands_, true, replies, dialogue_.protocol(), room));
}

// Removes the reply from the record, since the caller has that reply now.
void once_call::trim_record() noexcept try {
    if (answered_by_ == routing::no_node) return;
    const bool may_be_proxy = once_of(engine_).may_be_proxy(answered_by_);
    engine_.queries().ask(answered_by_, {dialogue_.request().trimming(may_be_proxy), &info_of(command_id::eval)},
                          engine_.default_deadline());
} catch (const std::bad_alloc&) {
    // The record expires as usual.
}

void once_call::fail(error why) noexcept {
    end(&why);
    whole_.on_error(std::move(why));
}

void once_call::release() noexcept {
    leave_order();
    if (reserved_) once_of(engine_).records.give_back(*reserved_);
    reserved_.reset();
}

void once_call::end(const error* why) noexcept {
    release();
    whole_.route.attempt = sent_->route.attempt;
    whole_.facts().route = route_;  // again: the cache drops what the commands have changed
    whole_.move_to(request::place::nowhere);
    engine_.end_substitute(whole_, why);
}

once_call& substitute_once(engine& e, request& whole, features::once_form how,
                           std::span<const features::once_member> commands, std::vector<request*> observed,
                           record_choice record) {
    auto call = std::make_unique<once_call>(e, whole, how, commands, std::move(observed), record);
    once_call& made = *call;
    if (whole.route.substitute) e.turns().retire(std::move(whole.route.substitute));  // it may be the caller
    whole.substitute_by(std::move(call));
    return made;
}

std::vector<request*> observed_alone(engine& e, request& r) {
    return e.report().follows(r) ? std::vector{&r} : std::vector<request*>{};
}

once_call& substitute_alone(engine& e, request& write, record_choice record) {
    write.facts().route = key_route::slot;  // as before it had a substitute
    const features::once_member command{write.bytes(), &write.facts()};
    return substitute_once(e, write, features::once_form::one, {&command, 1}, observed_alone(e, write), record);
}

std::optional<member_failure> failure_of_member(engine& e, const request& sent, std::string_view command,
                                                reply_view reply) noexcept try {
    const config& limits = e.settings();
    auto why = features::failure_in_group(command, reply, {limits.max_reply_bytes, limits.max_reply_values});
    if (!why) return std::nullopt;
    if (*why == errc::protocol_error) return member_failure{*std::move(why), executed::unknown};  // as for any command
    // After a refusal, the group may have lost its node.
    if (sent.answered_by() != routing::no_node) ++e.tally(sent.answered_by()).errors;
    return member_failure{*std::move(why), executed::yes};
} catch (const std::bad_alloc&) {
    return member_failure{base::no_memory(executed::yes), executed::yes};
}

// With once_form::with_memory, the group can be sent again after OOM.
features::once_form form_of_group(const engine& e, const request& r) noexcept {
    const bool waits_for_memory = (e.policy_for(r).retries & retry_on::resources) != retry_on::nothing;
    return waits_for_memory ? features::once_form::with_memory : features::once_form::several;
}

}  // namespace valkeyxx::clients
