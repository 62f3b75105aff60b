#include "base/refused_login.hpp"

#include <utility>

namespace valkeyxx::base {
namespace {

// Errors about a topology quote those of several nodes, so only the text is sure to be passed on.
constexpr std::string_view before_refusal = "the server refused the handshake: ";
constexpr std::string_view after_refusal = " (the client keeps asking its credential_source)";

error quoting_refusal(errc code, const error& reply, std::string_view more) {
    return error{{.code = code,
                  .text = std::string{before_refusal}.append(reply.text()).append(more),
                  .server_code = std::string{reply.server_code()}}};
}

// Requires that the text has `after_refusal`.
std::string code_of_refusal_in(std::string_view text) {
    const auto begin = text.rfind(before_refusal, text.find(after_refusal));
    if (begin == std::string_view::npos) return {};
    text.remove_prefix(begin + before_refusal.size());
    return std::string{text.substr(0, text.find(' '))};
}

}  // namespace

error refused_login(const error& reply, bool has_source) {
    return has_source ? quoting_refusal(errc::cannot_connect, reply, after_refusal)
                      : quoting_refusal(errc::authentication_failed, reply, {});
}

error refused_handshake(const error& reply) {
    return quoting_refusal(errc::cannot_connect, reply, {});
}

bool awaits_other_credentials(const error& why) noexcept {
    const errc code = why.which();
    return (code == errc::cannot_connect || code == errc::no_topology || code == errc::authentication_failed) &&
           why.text().contains(after_refusal);
}

error naming_refused_login(const error& why, const error* obstacle) {
    const bool has_waited_for_it =
        why == errc::timed_out && obstacle != nullptr && obstacle->text().contains(after_refusal);
    if (!has_waited_for_it && !awaits_other_credentials(why)) return why;
    std::string text = why.text();
    if (has_waited_for_it && !text.contains(after_refusal)) text += "; the last error was: " + obstacle->text();
    std::string code = code_of_refusal_in(text);
    return error{{.code = errc::authentication_failed, .text = std::move(text), .server_code = std::move(code)}};
}

}  // namespace valkeyxx::base
