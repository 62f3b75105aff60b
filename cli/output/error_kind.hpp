// The kinds of failures, for counting them.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include <valkeyxx/error.hpp>

namespace valkeyxx::cli {

/// "timed_out", "server_error:WRONGTYPE", ...
inline std::string kind_of(const error& e) {
    std::string kind{to_string(e.which())};
    if (e.which() == errc::server_error) kind.append(":").append(e.server_code());
    return kind;
}

/// The entry of a kind. Scripts can return errors with any code, so the kinds above a limit share the entry "other".
template <class Entry>
Entry& entry_of(const std::string& kind, std::map<std::string, Entry>& all) {
    constexpr std::size_t most = 64;  // as for metrics
    return all.size() < most || all.contains(kind) ? all[kind] : all["other"];
}

}  // namespace valkeyxx::cli
