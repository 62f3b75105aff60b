#include "histories/recorder.hpp"

#include <algorithm>
#include <utility>

#include <span>
#include "histories/model.hpp"

namespace valkeyxx::histories {
namespace {

std::string text_of(const words& command, reply_view reply) {
    if (reply.is_null()) return "nil";
    if (reply.kind() == value_kind::integer || reply.is_error()) return std::string{reply.text()};
    if (!reply.is_aggregate()) return string_reply(std::string{reply.text()});
    std::vector<std::string> items;
    for (std::size_t i = 0; i < reply.size(); ++i) {
        if (command[0] == "HGETALL" && i % 2 == 1) {
            items.back().append("=").append(reply[i].text());
        } else {
            items.emplace_back(reply[i].text());
        }
    }
    if (command[0] != "LRANGE") std::ranges::sort(items);
    return array_reply(items);
}

}  // namespace

std::size_t recorder::start(operation what) {
    const std::lock_guard lock{mutex_};
    what.started = ++time_;
    all_.push_back(std::move(what));
    return all_.size() - 1;
}

void recorder::succeed(operation& op, const std::vector<reply_view>& replies) {
    op.how = ending::succeeded;
    op.ended = ++time_;
    for (std::size_t i = 0; i < replies.size(); ++i) op.replies.push_back(text_of(op.commands.at(i), replies[i]));
}

void recorder::fail(operation& op, const error& why) {
    op.how = why.may_have_run() ? ending::may_have_run : ending::not_run;
    op.ended = ++time_;
    op.note.append(" (").append(why.message()).append(")");
    ++failed_;
}

void recorder::end(std::size_t index, const result<value>& of_command) {
    const std::lock_guard lock{mutex_};
    ++ended_;
    of_command ? succeed(all_[index], {of_command->view()}) : fail(all_[index], of_command.error());
}

void recorder::end(std::size_t index, const result<pipeline_result>& of_transaction) {
    const std::lock_guard lock{mutex_};
    ++ended_;
    if (!of_transaction) return fail(all_[index], of_transaction.error());
    std::vector<reply_view> replies;
    replies.reserve(of_transaction->size());
    for (std::size_t i = 0; i < of_transaction->size(); ++i) replies.push_back(of_transaction->reply(i));
    succeed(all_[index], replies);
}

void recorder::end(std::size_t index, const pipeline_result& of_pipeline, std::size_t nth) {
    const std::lock_guard lock{mutex_};
    ++ended_;
    of_pipeline.failed(nth) ? fail(all_[index], of_pipeline.failure(nth))
                            : succeed(all_[index], {of_pipeline.reply(nth)});
}

// It may have run after its error, and so after later operations of its client.
void recorder::found(std::size_t index, reply_view reply) {
    const std::lock_guard lock{mutex_};
    all_[index].keeps_order = false;
    all_[index].note += " found by find_outcome";
    succeed(all_[index], {reply});
}

history recorder::so_far() const {
    const std::lock_guard lock{mutex_};
    return all_;
}

std::size_t recorder::started() const {
    const std::lock_guard lock{mutex_};
    return all_.size();
}

bool recorder::have_ended(std::size_t count) const {
    const std::lock_guard lock{mutex_};
    return std::ranges::all_of(std::span{all_}.first(count), [](const operation& op) { return op.ended != 0; });
}

std::size_t recorder::ended() const {
    const std::lock_guard lock{mutex_};
    return ended_;
}

std::size_t recorder::failed() const {
    const std::lock_guard lock{mutex_};
    return failed_;
}

}  // namespace valkeyxx::histories
