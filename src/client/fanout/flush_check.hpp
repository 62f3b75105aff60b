// Finds out after FLUSHALL or FLUSHDB whether keys can have escaped by moving between the primaries. The rule is in
// features/membership/arrived_slots.hpp. Requires the engine's lock.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/engine/requests/child_request.hpp"
#include "client/fanout/open_parts.hpp"

namespace valkeyxx::clients {

class flush_check final : private child_request::parent {
  public:
    /// Made before the command is sent. @param done  is called once, at the end of the check
    flush_check(engine& e, const request& whole, std::function<void()> done);

    /// This primary has run the command.
    void flushed(routing::node_id primary) noexcept;
    /// All primaries have run it.
    void begin() noexcept;
    [[nodiscard]] bool has_begun() const noexcept { return has_begun_; }
    void give_up(giving_up why) noexcept;
    /// After the end. nullopt: no key has escaped.
    [[nodiscard]] const std::optional<error>& failure() const noexcept { return failure_; }

  private:
    void ask(routing::node_id primary, const encoded_command& question) noexcept;
    void replied(child_request& question, reply_view reply) noexcept override;
    void failed(child_request& question, error why) noexcept override;
    void fail(const child_request& question, const std::string& why);
    void one_done() noexcept;

    engine& engine_;
    const request& whole_;
    std::function<void()> done_;
    std::shared_ptr<const shard_map> before_;
    const encoded_command keyspace_;
    const encoded_command nodes_;
    std::vector<routing::node_id> primaries_;
    std::list<child_request> questions_;
    open_parts open_;
    std::optional<error> failure_;
    bool has_begun_ = false;
};

}  // namespace valkeyxx::clients
