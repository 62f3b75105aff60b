// The substitute of the command topology_refresh(). It sends nothing: it ends as soon as the topology_queue lets it
// start.
#pragma once

#include <optional>

#include "client/connection/request.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

class refresh_call final : public substitute {
  public:
    refresh_call(engine& e, request& whole) noexcept : engine_{e}, whole_{whole} {}

    [[nodiscard]] std::optional<topology_need> needs() const noexcept override {
        return topology_need{.since = called_, .demanded = true};
    }
    void start() override {
        engine_.end_substitute(whole_, nullptr);
        whole_.on_reply(detail::text_reply{"OK"});
    }
    void give_up(giving_up /*why*/) noexcept override {}
    void postpone(io::time_point /*deadline*/) noexcept override {}
    [[nodiscard]] bool unnoticed() const noexcept override { return true; }

  private:
    engine& engine_;
    request& whole_;
    io::time_point called_ = io::clock::now();
};

}  // namespace valkeyxx::clients
