// Finds out how to route commands that the command table does not contain, by asking a server once for each.
//
// Meanwhile the request waits in the retry_queue, under the slot of its first argument. That is nearly always the key,
// so later commands for the same key wait behind it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "client/engine/requests/internal_query.hpp"
#include "command_core/described.hpp"

namespace valkeyxx::clients {

class engine;

class command_resolver {
  public:
    explicit command_resolver(engine& e) noexcept;
    ~command_resolver();

    /// Whether resolve() is to be called now for this request, which is not in the table.
    [[nodiscard]] bool applies_to(const request& r) const;
    /// Determines how to route the request and stores it in the request's facts. False: not known yet. Then a server is
    /// asked, and slot_order::release() is called for the request's slot after the reply. This may also be called again
    /// before that. If no server gives a usable answer, the first argument counts as the key. If it is not, the server
    /// replies with MOVED or another error. Requires the engine's lock and a topology.
    bool resolve(request& r);

  private:
    struct entry {
        std::unique_ptr<const described_command> known;
        std::set<routing::node_id> asked;  // whose replies have not arrived yet; `no_node`: any node
        io::time_point unknown_until{};    // no server knew it, or the look-up failed
        std::set<std::uint16_t> waiting;   // the slots of requests that wait for the reply
    };

    /// Routes a command whose description is known. Asks the server for the keys if only the server can find them.
    bool resolve_by(const described_command& known, request& r, const std::vector<std::string_view>& words);
    // For a new question. Its ask() may report a failure before it returns.
    internal_query& question(routing::node_id whom, command_id what, std::string bytes, internal_query::handler tell);
    [[nodiscard]] routing::node_id whom_to_ask(const command_facts& guess) const noexcept;
    void ask_for_description(const std::string& name, routing::node_id whom);
    void described(const std::string& name, routing::node_id by, const result<reply_view>& answer);
    // @param guess  the facts if the answer is of no use
    void keys_found(std::uint64_t number, std::uint16_t slot, command_facts guess, const result<reply_view>& answer);

    engine& engine_;
    std::unordered_map<std::string, entry> entries_;                        // by name in upper case
    std::unordered_map<std::uint64_t, std::optional<command_facts>> keys_;  // by request number; nullopt: no reply yet
    std::vector<std::unique_ptr<internal_query>> queries_;
};

}  // namespace valkeyxx::clients
