#include "protocol/connect_command.hpp"

#include <string_view>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::protocol {
namespace {

std::string_view problem_of(const listed_command& info) noexcept {
    switch (info.how) {
        case handling::breaks:
            return "it does not have exactly one reply";
        case handling::blocks:
            return "it may block";
        case handling::binds:
            if (counts_replicas(info)) return wait_needs_session;
            // These describe the connection, and nothing that the client relies on.
            if (info.id == command_id::client_capa || info.id == command_id::client_import_source) return {};
            return "the client sets up protocol, user, database, tracking and transactions itself";
        default:
            return {};
    }
}

}  // namespace

std::vector<connect_command> encode_connect_commands(const std::vector<std::vector<std::string>>& commands) {
    std::vector<connect_command> all;
    for (const auto& words : commands) {
        const std::string place = "config::on_connect: command " + std::to_string(all.size() + 1);
        if (words.empty() || words.front().empty()) {
            throw exception{error{errc::invalid_argument, place + " is empty"}};
        }
        const std::vector<std::string_view> views(words.begin(), words.end());
        const encoded_command c{views};
        if (const auto problem = problem_of(*c.facts().info); !problem.empty()) {
            throw exception{error{errc::invalid_argument,
                                  place + ", " + c.name() + ", cannot be run there: " + std::string{problem}}};
        }
        all.push_back({c.name(), std::string{c.bytes()}});
    }
    return all;
}

}  // namespace valkeyxx::protocol
