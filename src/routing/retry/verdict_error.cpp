#include "routing/retry/verdict_error.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "command_core/keys.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/print.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

// Names the first two keys that are in different slots, for the error text.
std::string slots_of_keys(const listed_command& info, std::string_view bytes) {
    const auto words = words_of(bytes);
    std::vector<std::uint32_t> positions;
    find_keys(info, words, positions);
    const auto first = positions.empty() ? std::uint32_t{0} : positions.front();
    const auto other = std::find_if(positions.begin(), positions.end(),
                                    [&](std::uint32_t at) { return key_slot(words[at]) != key_slot(words[first]); });
    if (other == positions.end()) return {};
    const auto described = [&](std::uint32_t at) {
        const std::string_view key = words[at].substr(0, 64);
        const resp::node text{
            .at = 0, .size = static_cast<std::uint32_t>(key.size()), .span = 1, .kind = value_kind::bulk_string};
        return to_cli_text({key.data(), &text}) + (key.size() < words[at].size() ? "..." : "") + " is in slot " +
               std::to_string(key_slot(words[at]));
    };
    return ": " + described(first) + ", " + described(*other);
}

// Which limit of the server probably made it close the command's connections.
std::string likely_limit(const attempt& tried, std::size_t bytes) {
    if (bytes >= least_request_limit) {
        return ": its " + std::to_string(bytes) + " bytes may exceed the server's limit (client-query-buffer-limit)";
    }
    if (!tried.ends_connections()) return {};
    return ": its reply may exceed the server's limit (client-output-buffer-limit normal)";
}

// Whether the error comes from the server's state (BUSY, NOPERM, OOM), and not from the command. The script that runs
// commands once returns their own errors inside its result.
bool refuses_write(const command_facts& facts, const error& why) noexcept {
    if (facts.how == handling::once_script) return !why.text().starts_with("ERR Error compiling script");
    return !facts.info->has(command_flags::readonly) && why.server_code() != "ERR" && why.server_code() != "WRONGTYPE";
}

failure not_run(errc code, std::string text) {
    return {.why = error{code, std::move(text)}, .ran = executed::no};
}

}  // namespace

failure failure_of(verdict how, const attempt& tried, const command_facts& facts, std::string_view bytes,
                   std::size_t size, const std::optional<error>& last) {
    const auto because = [&last] { return last ? ": " + last->text() : std::string{}; };
    switch (how) {
        case verdict::reply:
            // A refusal says nothing about an attempt whose reply was lost.
            if (tried.may_have_run() && refuses_write(facts, *last)) return {.why = *last, .ran = executed::unknown};
            // An error instead of a transaction's replies: the transaction was discarded.
            return {.why = *last, .ran = facts.how == handling::transaction ? executed::no : executed::yes};
        case verdict::of_a_cluster:
            return not_run(
                errc::server_error,
                last->text() + " (the server is part of a cluster: to use all its nodes, write cluster=yes)");
        case verdict::too_many_redirects:
            return not_run(errc::too_many_redirects, "redirected too often; the last redirect" + because());
        case verdict::lost:
            return {.why = error{errc::connection_lost,
                                 "the connection was lost before the reply arrived" + because() +
                                     (tried.was_cut_off() ? likely_limit(tried, size) : std::string{})},
                    .ran = executed::unknown};
        case verdict::ends_connections:
            return not_run(errc::connection_lost,
                           "the server closed the connection each time the command was sent, at last on a connection "
                           "of its own" +
                               likely_limit(tried, size));
        case verdict::nowhere:
            if (!last) return not_run(errc::unknown_node, "the node has left the cluster");
            break;
        case verdict::no_target:
            return not_run(errc::invalid_argument,
                           "it changes the node that runs it, so the client does not choose one: name the node with "
                           "the target on(node), or with set_default_node()");
        case verdict::cross_slot:
            return not_run(
                errc::cross_slot,
                "the keys hash to different slots, which no single node can serve" + slots_of_keys(*facts.info, bytes) +
                    "; give them a common hash tag such as {user:1}, or use across_slots to send one command for each");
        case verdict::refused:
        case verdict::exhausted:
        case verdict::shut_out:
            break;
    }
    return {.why = *last, .ran = executed::no};
}

}  // namespace valkeyxx::routing
