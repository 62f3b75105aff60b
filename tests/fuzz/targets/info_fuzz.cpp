// What a server says about itself, in the notation of reply_notation.hpp. The first byte selects the replies: 'h' those
// of the handshake, 'c' an entry of COMMAND INFO, any other one INFO, CLUSTER INFO, CLIENT LIST and ROLE.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "command_core/described.hpp"
#include "command_core/keys.hpp"
#include "fuzz/reply_notation.hpp"
#include "fuzz/target.hpp"
#include "protocol/handshake.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::info_fuzz {
namespace {

using fuzz::require;

void read_facts(reply_view reply) {
    const std::string_view text = reply.text();
    for (const auto& role : {topology::read_role(reply), topology::read_replication_info(reply)}) {
        require(!role || role->offset.value_or(0) >= 0, "an offset is not negative");
        require(!role || !role->primary || role->linked, "a primary has all writes");
    }
    const auto cluster = topology::read_cluster_info(reply);
    require(!cluster || !cluster->ok || fuzz::contains(text, "cluster_state:ok"), "a cluster is ok only if it says so");
    for (const auto field :
         {topology::read_server_info(text).process, topology::read_zone(text), topology::read_eviction_policy(text)}) {
        require(fuzz::contains(text, field) && !fuzz::contains(field, "\n"), "a field is a part of one line");
    }
    constexpr std::chrono::seconds age{10};
    const topology::client_list list{reply};
    const auto work = topology::read_client_work(list, 7, age);
    const auto found = topology::find_client(list, "run", {.id = 7, .run_id = "run"});
    require(!work || *work == topology::client_work{} || found == topology::listing::present,
            "the work of another client does not count");
}

// Uses the description to find the keys of some requests.
void read_description(reply_view entry) {
    const auto described = described_command::read(entry, "mod");
    if (!described) return;
    constexpr std::array<std::string_view, 8> words{"mod", "sub", "2", "a", "KEYS", "b", "-1", "9223372036854775807"};
    std::vector<std::uint32_t> positions;
    for (const described_command* command : {described.get(), described->subcommand("sub")}) {
        if (command == nullptr) continue;
        const listed_command& info = command->info();
        for (std::size_t count = info.words; count <= words.size(); ++count) {
            const bool found = find_keys(info, std::span{words}.first(count), positions) == key_search::found;
            require(found != positions.empty(), "there are positions if keys were found");
            require(std::ranges::is_sorted(positions) && (!found || positions.back() < count),
                    "keys are within the request, in order");
        }
    }
}

void shake_hands(unsigned choice, const std::vector<value>& replies) {
    using status = protocol::handshake::status;
    constexpr std::string_view password = "pa55word-of-user";
    constexpr std::array<std::string_view, 1> channels{"+switch-master"};
    const std::array<protocol::connect_command, 1> own{{{.name = "PING", .bytes = "*1\r\n$4\r\nPING\r\n"}}};
    const auto is_set = [choice](unsigned bit) { return (choice >> bit & 1U) != 0; };
    protocol::handshake_settings settings;
    settings.resp3 = !is_set(0);
    if (is_set(1)) settings.password = password;
    if (is_set(2)) settings.client_name = "name";
    settings.database = is_set(2) ? 1 : 0;
    settings.wants_redirect = is_set(3);
    settings.must_be_primary = is_set(4);
    settings.wants_tracking = is_set(5);
    if (is_set(6)) settings.channels = channels;
    if (is_set(7)) settings.commands = own;

    protocol::handshake handshake{settings};
    int due = handshake.start().replies;
    for (const value& reply : replies) {
        require(due > 0, "an unfinished handshake waits for a reply");
        const status now = handshake.on_reply(reply);
        due -= handshake.skipped_one() ? 2 : 1;
        if (now == status::failed) {
            require(!handshake.failure().message().empty(), "a failure has a reason");
            require(!is_set(1) || !fuzz::contains(handshake.failure().message(), password), "it has no password");
            return;
        }
        if (now == status::done) {
            require(due == 0, "no reply of the handshake is left for a caller");
            require(!handshake.tracking() || handshake.protocol() == 3, "keys are tracked only in RESP3");
            return;
        }
        if (const auto round = handshake.pending()) due += round->replies;
    }
}

}  // namespace

void run(std::string_view input) {
    const unsigned which = fuzz::take_byte(input);
    if (which == 'h') {
        const unsigned choice = fuzz::take_byte(input);
        shake_hands(choice, fuzz::read_replies(input));
    } else if (which == 'c') {
        read_description(fuzz::read_reply(input));
    } else {
        read_facts(fuzz::read_reply(input));
    }
}

}  // namespace valkeyxx::info_fuzz
