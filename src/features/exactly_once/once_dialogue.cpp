#include "features/exactly_once/once_dialogue.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::features {
namespace {

std::string_view first_word(std::string_view text) noexcept {
    return text.substr(0, text.find(' '));
}

}  // namespace

once_dialogue::once_dialogue(once_request request, std::shared_ptr<const once_script> script, bool named) noexcept
    : request_{std::move(request)}, script_{std::move(script)}, named_{named} {}

void once_dialogue::may_have_run() noexcept {
    if (open_) earliest_ = std::min(*open_, earliest_.value_or(*open_));
}

// An attempt runs no earlier than half of once_record::kept_for before its `latest`.
bool once_dialogue::may_have_expired(std::chrono::milliseconds at) const noexcept {
    return earliest_ && at - *earliest_ > request_.record().kept_for / 2;
}

// Without evidence either way, a command keeps the keys that the user has given it.
bool once_dialogue::may_miss_its_server(protocol::peer_kind peer) const noexcept {
    if (peer == protocol::peer_kind::one_server) return false;
    if (request_.joins_keys() || (!passes_keys_ && peer != protocol::peer_kind::unproven)) return true;
    return !request_.follows_first_key() && needs_one_key(peer, form(), request_.first_command());
}

void once_dialogue::begin_attempt(const attempt_terms& terms) noexcept {
    if (terms.in_doubt) may_have_run();
    open_ = terms.latest;
    protocol_ = terms.protocol;
    const bool only_looks = terms.is_overtaken || expired_ || may_have_expired(terms.latest) ||
                            std::ranges::contains(answered_, std::pair{terms.node, terms.history});
    request_.set_terms(terms.latest, may_miss_its_server(terms.peer) ? 1 : only_looks ? 0 : terms.protocol);
}

std::optional<std::string_view> once_dialogue::refusal_in(reply_view result) {
    if (status_of(result) != once_status::refused) return std::nullopt;
    const std::string_view error = result[1].text();
    const reply_view reply = reply_in(result);
    if (!is_script(form())) {
        beside_refusal_ = value{reply};
        return error;
    }
    // A script that has got by without writes needs no record, unless others will ask for it by its name.
    if (reply.is_error() && first_word(reply.text()) == first_word(error)) return reply.text();
    return named_ ? std::optional{error} : std::nullopt;
}

// A refusal may be read seconds after it was written, which makes the server's clock seem slow. An attempt that came
// too late is no reason to lower the estimate: the next ones would be refused, too.
std::chrono::milliseconds once_dialogue::corrected_estimate(std::chrono::milliseconds so_far,
                                                            std::chrono::milliseconds told,
                                                            std::chrono::milliseconds now) const noexcept {
    return open_ && told >= *open_ ? std::max(so_far, told - now) : told - now;
}

// A script needs the rights to read and to write each of its keys, while a command may need only one of them. And in a
// group, one key that the user may not use must not stop the other commands.
bool once_dialogue::refused(std::string_view error) {
    open_.reset();
    if (const auto now = read_clock_error(error)) expired_ = expired_ || may_have_expired(*now);
    const bool denies_key = first_word(error) == "NOPERM" && error.contains(" key");
    if (!denies_key || !passes_keys_ || is_script(form())) return false;
    passes_keys_ = false;
    return true;
}

void once_dialogue::answered(routing::node_id node, std::size_t history) {
    may_have_run();
    if (!std::ranges::contains(answered_, std::pair{node, history})) answered_.emplace_back(node, history);
}

}  // namespace valkeyxx::features
