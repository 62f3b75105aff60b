#include "cli/pipe/server_limits.hpp"

#include <charconv>
#include <map>
#include <string>

namespace valkeyxx::cli {

namespace {

void take(client& server, const std::string& parameter, std::size_t& into) {
    const auto told = server.try_execute(raw<std::map<std::string, std::string>>("CONFIG", "GET", parameter));
    if (!told || !told->contains(parameter)) return;  // the server itself refuses commands above its limits
    const std::string& text = told->at(parameter);
    std::from_chars(text.data(), text.data() + text.size(), into);
}

}  // namespace

command_reader::limits limits_of(client& server) {
    command_reader::limits most;
    take(server, "proto-max-bulk-len", most.word_bytes);
    take(server, "client-query-buffer-limit", most.command_bytes);
    return most;
}

}  // namespace valkeyxx::cli
