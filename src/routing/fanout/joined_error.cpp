#include "routing/fanout/joined_error.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "routing/fanout/gather.hpp"
#include "routing/fanout/reach_rules.hpp"

namespace valkeyxx::routing {
namespace {

// Lists what failed on which node. Equal errors of one node appear once.
std::string reasons(std::span<const error> errors) {
    constexpr std::size_t most = 5;
    std::vector<std::string> told;
    for (const error& e : errors) {
        auto reason = e.node().empty() ? e.text() : e.node() + ": " + e.text();
        if (std::find(told.begin(), told.end(), reason) != told.end()) continue;
        if (told.size() == most) {
            told.emplace_back("...");
            break;
        }
        told.push_back(std::move(reason));
    }
    std::string text;
    for (const auto& reason : told) text += (text.empty() ? ": " : "; ") + reason;
    return text;
}

}  // namespace

error joined_error(std::span<const error> errors, std::size_t parts, std::string_view advice) {
    const error& first = errors.front();
    const auto is_unconfirmed = [](const error& e) { return e.executed() == executed::yes && e.may_have_run(); };
    if (parts == 1 || std::all_of(errors.begin(), errors.end(), is_unconfirmed)) return first;
    const bool all = errors.size() == parts;
    const bool same = std::all_of(errors.begin(), errors.end(), [&](const error& e) {
        return e.which() == first.which() && e.server_code() == first.server_code();
    });
    const auto ran = all ? executed_by_all(errors) : executed::unknown;
    if (all && same && first == errc::server_error) {
        return first.with(first.command(), first.node(), first.attempts(), ran);
    }

    const auto any = [errors](errc code) {
        return std::any_of(errors.begin(), errors.end(), [code](const error& e) { return e == code; });
    };
    const auto code = any(errc::client_closed) ? errc::client_closed
                      : any(errc::cancelled)   ? errc::cancelled
                      : all && same            ? first.which()
                                               : errc::partly_failed;
    return error{{.code = code,
                  .text = std::to_string(errors.size()) + " of its " + std::to_string(parts) + " parts failed" +
                          reasons(errors) + std::string{code == errc::partly_failed ? advice : ""},
                  .command = first.command(),
                  .executed = ran == executed::no ? executed::no : executed::unknown,
                  .causes = {errors.begin(), errors.end()}}};
}

error missed_replicas(std::span<const error> errors) {
    return error{{.code = errc::partly_failed,
                  .text = "it has run at the primary, but not at each replica" + reasons(errors) +
                          std::string{advice_on_missed_node(false)},
                  .command = errors.front().command(),
                  .executed = executed::unknown,
                  .causes = {errors.begin(), errors.end()}}};
}

error without_server_text(const error& why) {
    if (why.server_code().empty()) return why;
    const std::string code{why.server_code()};
    return error{{.code = why.which(), .text = "it has answered " + code, .server_code = code}};
}

}  // namespace valkeyxx::routing
