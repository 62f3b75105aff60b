#include "features/scan/element_scan.hpp"

#include <utility>
#include <vector>

#include "routing/fanout/reply_builder.hpp"
#include "routing/own_queries.hpp"
#include "routing/retry/not_offered.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::features {
namespace {

constexpr int most_restarts = 100;

}  // namespace

std::optional<endpoint> element_scan::node() const {
    // Of several replicas, only the one whose cursor it is can go on.
    if (looks() || (settings_.from_replicas && stage_ == stage::steps)) return node_;
    return std::nullopt;
}

encoded_command element_scan::question() const {
    if (looks()) return std::move(look_questions(true).front());
    const std::string count = std::to_string(settings_.count);
    std::vector<std::string_view> words{settings_.key, cursor_};
    if (settings_.match != "*") words.insert(words.end(), {"MATCH", settings_.match});
    words.insert(words.end(), {"COUNT", count});
    if (settings_.no_values && !drops_values_) words.emplace_back("NOVALUES");
    return encoded_command{settings_.command, words, encoded_command::keys::first};
}

std::optional<error> element_scan::on_reply(reply_view reply, const endpoint& from, connection_number on) {
    return looks() ? take_look(reply.is_string() ? reply.text() : std::string_view{}) : take_step(reply, from, on);
}

std::optional<error> element_scan::take_step(reply_view reply, const endpoint& from, connection_number on) {
    if (!reply.is_aggregate() || reply.size() != 2 || !reply[0].is_string()) {
        return detail::shape_error("a cursor and an array", reply);
    }
    const std::string_view next = reply[0].text();
    if (stage_ == stage::first && next != "0") {
        // There is more than one step, so the process to which the cursors belong must be known first. The scan then
        // starts again and returns these members again.
        node_ = from;
        stage_ = stage::look;
        return std::nullopt;
    }
    const bool is_new_connection = std::exchange(connection_, on) != on && cursor_ != "0";
    if (stage_ == stage::steps && (from != node_ || (process_.empty() && is_new_connection))) return begin_again();
    if (auto endless = watch_.after_step(cursor_, next, from)) return endless;
    if (auto used = deliver(reply[1]); !used) return used.error();
    cursor_ = next;
    if (next == "0") stage_ = stage_ == stage::first || process_.empty() ? stage::end : stage::look_again;
    return std::nullopt;
}

result<void> element_scan::deliver(reply_view items) const {
    if (!drops_values_ || !items.is_aggregate()) return use_(items);
    routing::reply_builder fields;
    fields.open(value_kind::array);
    bool is_field = false;
    for (const reply_view item : items) {
        is_field = !is_field;
        if (is_field) fields.copy(item);
    }
    const auto built = fields.finish();
    if (!built) return built.error();
    return use_(*built);
}

std::optional<error> element_scan::take_look(std::string_view info) {
    const auto facts = topology::read_server_info(info);
    if (stage_ == stage::look) {
        process_ = facts.process;
        cursor_ = "0";
        stage_ = stage::steps;
        return std::nullopt;
    }
    if (process_ != facts.process) return begin_again();
    stage_ = stage::end;
    return std::nullopt;
}

std::optional<error> element_scan::begin_again() {
    stage_ = stage::first;
    cursor_ = "0";
    if (++restarts_ % most_restarts != 0) return std::nullopt;
    return error{errc::timed_out, "the key moves to other nodes faster than it can be scanned"};
}

std::optional<error> element_scan::on_error(const error& why) {
    if (settings_.no_values && !drops_values_ && !looks() && routing::is_syntax_error(why)) {
        drops_values_ = true;
        return std::nullopt;
    }
    if (looks() && routing::is_declined(routing::outcome_of(why))) return take_look({});
    // The node that was to be checked is gone. The scan starts again at the node that has the key now.
    const bool gone = why == errc::cannot_connect || why == errc::connection_lost || why == errc::unknown_node ||
                      why.server_code() == "MOVED";
    if (node() && gone) return begin_again();
    return why;
}

}  // namespace valkeyxx::features
