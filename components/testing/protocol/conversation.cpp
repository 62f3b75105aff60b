#include "testing/protocol/conversation.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "testing/protocol/words.hpp"

namespace valkeyxx::testing {
namespace {

peer_kind sender_of(const command_words& request) {
    if (is_any_of(request, {"PING", "AUTH"})) return peer_kind::unknown;
    if (is_any_of(request, {"REPLCONF", "PSYNC", "SYNC"})) return peer_kind::replica;
    const std::string& name = request.back();
    const bool is_sentinel = is_any_of(request, {"CLIENT SETNAME"}) && name.starts_with("sentinel-") &&
                             (name.ends_with("-cmd") || name.ends_with("-pubsub"));
    return is_sentinel ? peer_kind::sentinel : peer_kind::client;
}

// The first element of a push, in upper case: the third line of ">3 $7 message ...".
std::string kind_of_push(std::string_view bytes) {
    for (int line = 0; line < 2; ++line) bytes.remove_prefix(bytes.find('\n') + 1);
    return in_upper_case(bytes.substr(0, bytes.find('\r')));
}

}  // namespace

void conversation::requested(std::string_view bytes) {
    if (!follows_ || has_lost_) return;
    requests_.feed(bytes);
    try {
        while (auto request = requests_.next()) note_request(*std::move(request));
    } catch (const std::runtime_error&) {  // an inline command, or something that the server will refuse
        if (peer_ == peer_kind::unknown) peer_ = peer_kind::client;
        follows_ = false;
    }
}

void conversation::note_request(command_words request) {
    if (peer_ == peer_kind::unknown) {
        const bool is_second_ping = is_any_of(request, {"PING"}) && std::exchange(has_pinged_, true);
        peer_ = is_second_ping ? peer_kind::client : sender_of(request);
    }
    if (is_server(peer_) || is_any_of(request, {"MONITOR", "CLIENT REPLY"})) follows_ = false;
    const bool subscribes =
        is_any_of(request, {"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE"});
    const std::size_t confirmations = subscribes ? std::max<std::size_t>(request.size() - 1, 1) : 0;
    awaited_.push_back({std::move(request), confirmations});
}

std::string conversation::replied(std::string_view bytes, const judge& passes) {
    if (has_lost_) return {};
    if (!follows_) return replies_.take_rest().append(bytes);
    replies_.feed(bytes);
    std::string passed;
    while (const auto one = replies_.next()) {
        auto requests = answered_by(*one);
        has_lost_ = !requests.empty() && !passes(std::move(requests));
        if (has_lost_) break;
        passed += *one;
    }
    return passed;
}

// The requests that have run, if this is their reply.
std::vector<command_words> conversation::answered_by(std::string_view bytes) {
    if (take_as_push(bytes) || awaited_.empty()) return {};
    command_words request = std::move(awaited_.front().request);
    awaited_.pop_front();
    if (transaction_ && bytes == "+QUEUED\r\n") {
        transaction_->push_back(std::move(request));
        return {};
    }
    std::vector<command_words> ran;
    if (transaction_ && is_any_of(request, {"EXEC", "DISCARD", "RESET"})) {
        if (bytes[0] == '*' && bytes[1] != '-') ran = *std::move(transaction_);
        transaction_.reset();
    }
    if (bytes[0] == '-' || bytes[0] == '!') return {};
    const bool is_null = bytes[0] == '_' || bytes == "*-1\r\n" || bytes == "$-1\r\n";
    if (is_null && blocking_time_at(request) != 0) return {};
    if (is_any_of(request, {"MULTI"})) transaction_.emplace();
    ran.push_back(std::move(request));
    return ran;
}

// In RESP2, pushes are arrays.
bool conversation::take_as_push(std::string_view bytes) {
    const bool awaits_confirmation = !awaited_.empty() && awaited_.front().confirmations > 0;
    const bool is_array = bytes[0] == '*';
    if (is_array ? !subscribed_in_resp2_ && !awaits_confirmation : bytes[0] != '>') return false;
    const std::string kind = kind_of_push(bytes);
    const bool confirms = kind.ends_with("SUBSCRIBE");
    if (is_array && confirms) subscribed_in_resp2_ = !bytes.ends_with("\r\n:0\r\n");
    if (awaits_confirmation && kind == in_upper_case(awaited_.front().request[0])) {
        if (--awaited_.front().confirmations == 0) awaited_.pop_front();
    }
    return !is_array || confirms || kind.ends_with("MESSAGE");
}

}  // namespace valkeyxx::testing
