#include "routing/retry/redirect.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <utility>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

using namespace std::string_view_literals;

constexpr std::array<std::pair<std::string_view, rejection>, 11> rejections{{
    {"MOVED"sv, rejection::moved},
    {"ASK"sv, rejection::ask},
    {"TRYAGAIN"sv, rejection::try_again},
    {"CLUSTERDOWN"sv, rejection::cluster_down},
    {"LOADING"sv, rejection::loading},
    {"MASTERDOWN"sv, rejection::master_down},
    {"READONLY"sv, rejection::read_only},
    {"REDIRECT"sv, rejection::redirect},
    {"NOREPLICAS"sv, rejection::no_replicas},
    {"UNBLOCKED"sv, rejection::unblocked},
    {"NOSCRIPT"sv, rejection::no_script},
}};

// Removes the next word from the front of `text` and returns it. Words are separated by spaces.
std::string_view take_word(std::string_view& text) {
    const auto n = std::min(text.find(' '), text.size());
    const auto word = text.substr(0, n);
    text.remove_prefix(std::min(n + 1, text.size()));
    return word;
}

constexpr std::size_t longest_host = 255;  // the limit of DNS; longer ones are not stored

// A node sends "?" if it does not know the address of the other node. This cannot be used.
std::optional<endpoint> usable(std::optional<endpoint> target) {
    if (target && (target->host == "?" || target->host.size() > longest_host)) return std::nullopt;
    return target;
}

// EXEC adds a prefix: nothing of the transaction has run, and the reason follows.
std::string_view reason_in(std::string_view error) noexcept {
    constexpr auto discarded = "EXECABORT Transaction discarded because of: "sv;
    if (error.starts_with(discarded)) error.remove_prefix(discarded.size());
    return error;
}

// Removes the code from the front of `reason`.
rejection take_rejection(std::string_view& reason) noexcept {
    const auto word = take_word(reason);
    const auto found = std::find_if(rejections.begin(), rejections.end(), [&](auto& e) { return e.first == word; });
    if (found == rejections.end()) return rejection::none;
    // If another client has ended the wait (CLIENT UNBLOCK ... ERROR), the error is the result of the command.
    // Otherwise the node has become a replica.
    if (found->second == rejection::unblocked && reason.starts_with("client unblocked via")) return rejection::none;
    return found->second;
}

}  // namespace

rejection read_rejection(std::string_view error) noexcept {
    error = reason_in(error);
    return take_rejection(error);
}

redirect read_redirect(std::string_view error) {
    redirect r;
    error = reason_in(error);
    r.kind = take_rejection(error);
    if (r.kind == rejection::redirect) r.target = usable(parse_endpoint(take_word(error)));
    if (r.kind != rejection::moved && r.kind != rejection::ask) return r;

    const auto digits = take_word(error);
    const auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), r.slot);
    if (failure != std::errc{} || end != digits.data() + digits.size() || r.slot >= slot_count) {
        r.slot = 0;
        return r;
    }
    r.target = usable(parse_endpoint(take_word(error)));
    return r;
}

rejection read_condition(std::string_view error) noexcept {
    error = reason_in(error);
    if (error.starts_with("BUSY ")) return rejection::busy;
    return error.starts_with("OOM ") || error.starts_with("MISCONF ") ? rejection::no_resources : rejection::none;
}

// Each proxy has its own words for a loss, so the lists name what is none. Only the usual words of twemproxy and Envoy
// count at any peer, since the handshake does not show every proxy.
bool is_lost_by_proxy(std::string_view error, bool may_be_proxy) noexcept {
    const auto begins = [&error](std::initializer_list<std::string_view> texts) {
        return std::ranges::any_of(texts, [error](std::string_view text) { return error.starts_with(text); });
    };
    if (error.starts_with("ERR ")) error.remove_prefix(4);
    if (begins({"Connection ", "upstream ", "no upstream host", "all responses not"})) return true;
    if (begins({"finished with "}) && error.ends_with(" error(s)")) return true;
    if (!may_be_proxy || read_rejection(error) != rejection::none) return false;
    if (error.find("user_script:") != error.npos || error.find("user_function:") != error.npos) return false;
    return !begins({"WRONGTYPE ", "EXECABORT ", "CROSSSLOT ", "BUSY", "OOM ", "MISCONF ", "NOPERM ", "NOAUTH "}) &&
           !begins({"WRONGPASS ", "NOGROUP ", "ONCE", "HASHVERSION ", "exactly-once ", "ACL failure in script"}) &&
           !begins({"unknown command", "unknown subcommand", "unsupported command", "invalid request"}) &&
           !begins({"wrong number of arguments", "syntax error", "value is ", "hash value is ", "increment "}) &&
           !begins({"invalid expire time", "no such key", "index out of range", "Invalid stream", "The ID specified"});
}

retry_on retry_needs(rejection kind) noexcept {
    switch (kind) {
        case rejection::try_again:
        case rejection::cluster_down:
        case rejection::master_down:
        case rejection::read_only:
        case rejection::unblocked:
            return retry_on::topology;
        case rejection::loading:
        case rejection::no_replicas:
            return retry_on::not_ready;
        case rejection::busy:
            return retry_on::busy;
        case rejection::no_resources:
            return retry_on::resources;
        case rejection::none:
        case rejection::moved:
        case rejection::ask:
        case rejection::redirect:
        case rejection::no_script:
            return retry_on::nothing;
    }
    return retry_on::nothing;
}

bool is_waited_out(const error& why, retry_on retries) {
    const auto contain = [retries](retry_on needed) { return (retries & needed) == needed; };
    if (why == errc::connection_lost || why == errc::cannot_connect) return contain(retry_on::connection);
    if (why != errc::server_error) return false;
    rejection kind = read_rejection(why.text());
    if (kind == rejection::none) kind = read_condition(why.text());
    return kind != rejection::none && kind != rejection::no_script && contain(retry_needs(kind));
}

bool passes_by_itself(const error& why) {
    switch (why.which()) {
        case errc::transaction_conflict:
        case errc::connection_lost:
        case errc::cannot_connect:
            return true;
        case errc::server_error: {
            const auto kind = read_rejection(why.text());
            return kind != rejection::none && kind != rejection::no_script;
        }
        default:
            return false;
    }
}

bool is_wait_at_replica(const error& why) noexcept {
    return why == errc::server_error && why.text().starts_with("ERR WAIT cannot be used with replica instances");
}

bool is_busy(const error& why) noexcept {
    return why.server_code() == "BUSY";
}

bool may_answer_later(const error& why) {
    return is_busy(why) || passes_by_itself(why);
}

}  // namespace valkeyxx::routing
