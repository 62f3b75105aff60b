#include "protocol/peer_evidence.hpp"

#include <algorithm>
#include <string_view>

#include "resp/field.hpp"

namespace valkeyxx::protocol {
namespace {

bool has_word(std::string_view text, std::string_view in_lower_case) noexcept {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
    return !std::ranges::search(text, in_lower_case, {}, lower).empty();
}

}  // namespace

// A server gives each connection an ID, from 1.
void peer_evidence::hello(reply_view reply) {
    if (!reply.is_aggregate()) {
        hello_ = answer::unknown;
        return;
    }
    const std::string_view name = resp::field(reply, "server").text();
    const bool is_usual =
        (name == "valkey" || name == "redis") && resp::field(reply, "id").as_integer().value_or(0) > 0;
    hello_ = has_word(name, "proxy") ? answer::as_proxy : is_usual ? answer::as_server : answer::unusual;
}

// Envoy returns an array with the reply of each of its servers.
void peer_evidence::role(reply_view reply, bool is_refused) {
    const bool has_elements = reply.is_aggregate() && !reply.empty();
    if (is_refused || (has_elements && reply[0].is_string())) {
        role_ = answer::as_server;
    } else {
        role_ = has_elements && reply[0].is_aggregate() ? answer::as_proxy : answer::unknown;
    }
}

// Older servers lack some subcommands, and say just that.
void peer_evidence::client(reply_view reply, bool is_refused) {
    const bool is_known = !reply.is_error() || is_refused;
    knows_client_ = knows_client_ || is_known;
    (is_known || has_word(reply.text(), "unknown subcommand") ? has_client_ : lacks_client_) = true;
}

// ROLE counts only in place of a HELLO that was not sent, since all supported servers know HELLO.
peer_kind peer_evidence::kind() const noexcept {
    if (hello_ == answer::as_proxy || role_ == answer::as_proxy) return peer_kind::declared_proxy;
    const bool was_greeted = hello_ != answer::not_asked;
    if ((was_greeted ? hello_ : role_) == answer::as_server && has_client_ && !lacks_client_)
        return peer_kind::one_server;
    const bool tells_something =
        role_ == answer::as_server || (was_greeted ? hello_ != answer::unknown : knows_client_);
    return tells_something ? peer_kind::unproven : peer_kind::proxy;
}

}  // namespace valkeyxx::protocol
