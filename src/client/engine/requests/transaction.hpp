// Turns a transaction into a request, or reports why it cannot be sent.
#pragma once

#include <valkeyxx/transaction.hpp>

#include "client/engine/engine.hpp"

namespace valkeyxx::detail {

class transaction_access {
  public:
    /// Why the transaction cannot be sent to the servers of this engine; nullopt: it can.
    static std::optional<error> problem(const transaction& t, const clients::engine& e);
    static const call_options& options(const transaction& t) noexcept { return t.options_; }
    static const command_facts& facts(const transaction& t) noexcept { return t.facts_; }
    /// Makes `r` the request of the transaction, which must outlive it. False: the request has failed.
    [[nodiscard]] static bool prepare(const transaction& t, clients::request& r, clients::engine& e);
};

}  // namespace valkeyxx::detail
