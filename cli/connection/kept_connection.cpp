#include "cli/connection/kept_connection.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include "base/same_word.hpp"
#include "cli/connection/node_choice.hpp"
#include "cli/connection/node_link.hpp"

namespace valkeyxx::cli {

namespace kept_connection_detail {
namespace {

// Only the first command of a session waits for its server.
bool may_pass_in_new_session(const error& why) {
    constexpr auto codes =
        std::to_array<std::string_view>({"LOADING", "MASTERDOWN", "NOREPLICAS", "READONLY", "UNBLOCKED"});
    return why.executed() == executed::no && std::ranges::contains(codes, why.server_code());
}

// Those that are no reads of keys, and yet leave the data alone.
bool changes_no_data(std::span<const std::string_view> words) {
    constexpr auto names =
        std::to_array<std::string_view>({"COMMAND", "ECHO", "HELLO", "MULTI", "PING", "TIME", "WATCH"});
    return concerns_one_node(words) ||
           std::ranges::any_of(names, [words](std::string_view name) { return same_word(words[0], name); });
}

// What a script has written before its error remains.
bool runs_script(std::string_view name) {
    return same_word(name, "EVAL") || same_word(name, "EVALSHA") || same_word(name, "FCALL");
}

}  // namespace
}  // namespace kept_connection_detail

class kept_connection::read_watch final : public observer {
  public:
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& what) override { was_read_ = what.what == command_class::read; }
    [[nodiscard]] bool was_read() const { return was_read_; }

  private:
    std::atomic<bool> was_read_ = false;
};

kept_connection::kept_connection() : watch_{std::make_shared<read_watch>()} {}

std::shared_ptr<observer> kept_connection::watcher() const {
    return watch_;
}

void kept_connection::adopt(std::weak_ptr<void> owner, config settings) {
    owner_ = std::move(owner);
    settings_ = std::move(settings);
}

// The old session stays unless the new one does better.
template <class Call>
auto kept_connection::run_in_new_session(client& server, const Call& call) {
    auto made = std::make_shared<line>(line{.owner = owner_.lock(), .on = server.new_session()});
    auto reply = made->on.try_execute(call);
    if (reply || (is_error_reply(reply.error()) && (!line_ || reply.error().executed() == executed::yes))) {
        drop();
        line_ = std::move(made);
    }
    return reply;
}

template <class Call>
auto kept_connection::run_call(client& server, const Call& call, bool is_repeatable) {
    if (!line_) return run_in_new_session(server, call);
    auto reply = line_->on.try_execute(call);
    if (reply) return reply;
    const bool retries = settings_.retries != retry_on::nothing;
    if (reply.error() == errc::connection_lost) {
        drop();
        if ((retries && is_repeatable) || !reply.error().may_have_run()) {
            auto again = run_in_new_session(server, call);
            // The second failure must not hide that the first attempt may have run.
            if (again || again.error().may_have_run() || !reply.error().may_have_run()) return again;
        }
    } else if (retries && kept_connection_detail::may_pass_in_new_session(reply.error())) {
        return run_in_new_session(server, call);
    }
    return reply;
}

result<value> kept_connection::run(client& server, std::span<const std::string_view> words, const command<value>& c) {
    // A server that was restarted after SHUTDOWN must not get it again.
    const bool is_harmless = c.encoded().facts().repeatable || settings_.repeat == repeat_policy::at_least_once;
    auto reply = run_call(server, c, is_harmless && !may_end_a_node(words[0]));
    note_command(words, reply);
    return reply;
}

result<pipeline_result> kept_connection::run(client& server, const transaction& t) {
    auto replies = run_call(server, t, settings_.repeat == repeat_policy::at_least_once);
    if (replies || replies.error().may_have_run()) note_write(replies ? &line_->on : nullptr);
    return replies;
}

result<value> kept_connection::wait(client& server, const command<value>& c) {
    if (line_ && !has_lost_writes_) {
        auto reply = line_->on.try_execute(c);
        if (reply || reply.error() != errc::connection_lost) return reply;
        drop();
    }
    if (!has_lost_writes_) return run_in_new_session(server, c);
    return error{errc::connection_lost,
                 "it cannot count for earlier writes, since their connection has ended: start the program "
                 "again and repeat them, or add confirmed_by to the URL"}
        .with(c.encoded().name(), {}, 0, executed::no);
}

void kept_connection::apply(const command<value>& setting) {
    if (line_ && (!line_->has_writes || !line_->on.try_execute(setting))) drop();
}

// After a timeout, a cancellation or a loss, the write may be on a connection that has ended.
void kept_connection::note_command(std::span<const std::string_view> words, const result<value>& reply) {
    if (watch_->was_read() || kept_connection_detail::changes_no_data(words)) return;
    if (!reply && reply.error().may_have_run()) return note_write(nullptr);
    if (reply || (reply.error().executed() == executed::yes && kept_connection_detail::runs_script(words[0])))
        note_write(line_ ? &line_->on : nullptr);
}

void kept_connection::note_write(const session* on) {
    if (line_ && on == &line_->on) {
        line_->has_writes = true;
    } else {
        drop();
        has_lost_writes_ = true;
    }
}

void kept_connection::drop() {
    if (line_ && line_->has_writes) has_lost_writes_ = true;
    line_.reset();
}

}  // namespace valkeyxx::cli
