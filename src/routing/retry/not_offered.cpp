#include "routing/retry/not_offered.hpp"

#include <algorithm>
#include <string>

namespace valkeyxx::routing {

bool is_not_offered(const error& why, std::string_view command) {
    if (!(why == errc::server_error)) return false;
    const std::string& text = why.text();
    if (why.server_code() != "NOPERM" && !text.contains("unknown command")) return false;
    const auto same = [](char a, char b) { return (a | 0x20) == (b | 0x20); };
    return std::search(text.begin(), text.end(), command.begin(), command.end(), same) != text.end() || command.empty();
}

bool is_syntax_error(const error& why) noexcept {
    return why.text().starts_with("ERR syntax error");
}

bool runs_no_scripts(const error& why) {
    return is_not_offered(why) || why.text().contains("Could not find scripting engine");
}

bool is_no_cluster(const error& why) {
    return why.text().contains("cluster support disabled");
}

}  // namespace valkeyxx::routing
