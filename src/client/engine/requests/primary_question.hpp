// Finds the new primary after a script was refused, for the client of a single server that has become a replica.
//
// Such a client follows the server's REDIRECT. But servers send none for scripts without flags (#!): they run them, and
// the first write fails with READONLY. So the client asks for a key of the script, and follows the REDIRECT for that.
// Requires the engine's lock.
#pragma once

#include <string>
#include <string_view>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class primary_question final : public request {
  public:
    explicit primary_question(engine& e) noexcept : request{e, false} {}

    /// A request has failed. Calls ask() if a replica has refused the writes of a script.
    void refused(const request& r, std::string_view error);
    /// Does nothing while the last question has no reply.
    void ask(const request& script);

    void on_reply(reply_view /*reply*/) noexcept override {}  // the router has learned from the REDIRECT, if any
    void on_error(error /*why*/) noexcept override {}         // the next refusal leads to another question

  private:
    std::string text_;
};

}  // namespace valkeyxx::clients
