#include "cli/pipe/command_feed.hpp"

#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto longest_fill = 100ms;         // far below any useful deadline
constexpr std::uint64_t signals_every = 64;  // commands between two checks, which cost a system call each
constexpr std::uint64_t large = 4U << 20U;   // bytes; a larger command is not copied into a chunk with others
constexpr std::size_t longest_name = 32;     // more than that of any command

}  // namespace

std::optional<command<void>> command_feed::next() {
    if (over_ || interrupted_ || holds_) return std::nullopt;
    // The last outcome may have taken until its deadline.
    if ((!filling_since_ || count_ % signals_every == 0) && look_for_signals()) return std::nullopt;
    if (!filling_since_) filling_since_ = signal_wait::clock::now();
    for (;;) {
        switch (reader_.next()) {
            case command_reader::status::command:
                return pass_on();
            case command_reader::status::more:
                if (!refill()) return std::nullopt;
                break;
            case command_reader::status::malformed:
                failure_ = input_.name() + ": line " + std::to_string(reader_.flaw().at.line) + ", byte " +
                           std::to_string(reader_.flaw().at.byte) + ": " + reader_.flaw().what;
                over_ = true;
                return std::nullopt;
            case command_reader::status::end:
                over_ = true;
                return std::nullopt;
        }
    }
}

command_feed::given command_feed::take_first() {
    filling_since_.reset();
    return take_unsent();
}

command_feed::given command_feed::take_unsent() {
    const auto first = under_way_.front();
    under_way_.pop_front();
    return first;
}

std::optional<command<void>> command_feed::pass_on() {
    ++count_;
    const auto at = reader_.begin();
    const bool is_plain = role_of(reader_.words()) == command_role::plain;
    const placement placed = is_plain ? rule_(reader_.words()) : placement{};
    if (placed.where != place::refused) words_ = expiries_.pass(at.line, reader_.words());
    if (const auto& why = placed.where == place::refused ? placed.refusal : expiries_.refusal(); !why.empty()) {
        stop(at, input_.name() + ": line " + std::to_string(at.line) + ": " + why);
        return std::nullopt;
    }
    where_ = placed.where;
    holds_ = !is_plain || where_ != place::usual || reader_.end().byte - at.byte > large;
    if (holds_) return std::nullopt;
    under_way_.push_back(last());
    return with_documented_reach(raw<void>(words_), words_[0]);
}

std::optional<command_feed::held> command_feed::take_held() {
    if (!std::exchange(holds_, false)) return std::nullopt;
    filling_since_.reset();
    held one{.at = last(), .role = role_of(reader_.words()), .where = where_};
    one.has_known_arguments = has_known_arguments(reader_.words());
    if (one.role == command_role::select) one.database = selected_database(reader_.words());
    if (words_.data() != reader_.words().data()) {  // not all of them are in the reader's memory
        one.to_send = with_documented_reach(raw<void>(words_), words_[0]);
    } else if (one.role == command_role::plain) {
        std::vector<std::string_view> words{words_.begin(), words_.end()};
        const std::string name{words[0].substr(0, longest_name)};  // the words move in their memory
        one.to_send = with_documented_reach(command<void>{encoded_command{reader_.give_memory(), words}}, name);
    }
    return one;
}

void command_feed::stop(command_reader::position before, std::string why) {
    left_at_ = before.byte;
    if (failure_.empty()) failure_ = std::move(why);
    over_ = true;
}

bool command_feed::wait() {
    filling_since_.reset();
    if (over_ || interrupted_) return false;
    interrupted_ = signals_.wait(std::nullopt, input_.descriptor()) == signal_wait::reason::signal;
    return !interrupted_;
}

// Returns false if there is no more input for now.
bool command_feed::refill() {
    const auto now = signal_wait::clock::now();
    if (!under_way_.empty() && now - *filling_since_ > longest_fill) return false;
    const auto why = signals_.wait(now, input_.descriptor());
    if (why == signal_wait::reason::signal) interrupted_ = true;
    return why == signal_wait::reason::readable && read();
}

bool command_feed::read() {
    try {
        const auto room = reader_.room();
        if (room.empty()) return true;  // the reader reports why
        const auto count = input_.read(room);
        if (!count) return false;
        if (*count == 0) reader_.end_input();
        reader_.add(*count);
        return true;
    } catch (const std::system_error& failure) {  // reported when the commands in flight have their outcomes
        failure_ = failure.what();
        over_ = true;
        return false;
    }
}

bool command_feed::look_for_signals() {
    interrupted_ = signals_.wait(signal_wait::clock::now()) == signal_wait::reason::signal;
    return interrupted_;
}

}  // namespace valkeyxx::cli
