// Finds out how to route commands that the command table does not contain, by asking a server once for each.
//
// Meanwhile the request waits in the retry_queue, under the slot of its first argument. That is nearly always the key,
// so later commands for the same key wait behind it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "command_core/described.hpp"

namespace valkeyxx::clients {

class engine;

class command_resolver final : private timed {
  public:
    explicit command_resolver(engine& e) noexcept;
    ~command_resolver() override;

    /// Whether resolve() is to be called now for this request, which is not in the table.
    [[nodiscard]] bool applies_to(const request& r) const;
    /// Determines how to route the request and stores it in the request's facts. False: not known yet. Then a server is
    /// asked, and the line retry_queue::lookup is released after the reply. This may also be called again
    /// before that. If no server gives a usable answer, the first argument counts as the key. If it is not, the server
    /// replies with MOVED or another error. Requires the engine's lock and a topology.
    bool resolve(request& r);
    /// The request has to wait behind others. If only a server can find its keys, that is asked meanwhile.
    void ask_ahead(const request& r);

  private:
    struct entry {
        std::unique_ptr<const described_command> known;
        std::set<routing::node_id> asked;  // whose replies have not arrived yet; `no_node`: any node
        io::time_point unknown_until{};    // no server knew it, or the look-up failed
    };

    struct keys_of_request {
        command_facts found;  // its route and slot; by its first argument, unless the answer is of use
        io::time_point deadline;
        bool is_elsewhere = false;  // the node that will probably get the command is down, so another one is asked
        bool has_answer = false;
    };

    /// Routes a command whose description is known. Asks the server for the keys if only the server can find them.
    bool resolve_by(const described_command& known, request& r, const std::vector<std::string_view>& words);
    [[nodiscard]] routing::node_id whom_to_ask(const command_facts& guess) const noexcept;
    void ask_for_description(const std::string& name, routing::node_id whom);
    void described(const std::string& name, routing::node_id by, const result<reply_view>& answer);
    void ask_for_keys(const request& r, const described_command& known, const std::vector<std::string_view>& words);
    void keys_found(std::uint64_t number, const result<reply_view>& answer);
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    std::unordered_map<std::string, entry> entries_;  // by name in upper case
    std::map<std::uint64_t, keys_of_request> keys_;   // by request number
};

}  // namespace valkeyxx::clients
