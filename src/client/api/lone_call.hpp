// A command of an asynchronous client that has not needed a request so far. It is constructed in the storage that its
// receiver provides; if it becomes a request, that takes its place there.
#pragma once

#include <cstdint>
#include <mutex>

#include "client/api/started_request.hpp"
#include "client/connection/lone_command.hpp"
#include "client/engine/engine_lone.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

class lone_call final : public lone_command {
  public:
    /// Starts the command. Requires the engine's lock. False: it needs a request.
    [[nodiscard, gnu::always_inline]] static bool start(engine& e, const encoded_command& c, detail::receiver& r,
                                                        detail::call_storage& storage) noexcept {
        auto* const call = new (storage.bytes) lone_call{e, c, r};
        if (e.start_lone(*call)) [[likely]]
            return true;
        call->~lone_call();
        return false;
    }

    void run() override {
        if (!receiver_.complete(reply())) [[unlikely]]  // otherwise this object is gone
            end_misread();
    }
    request& become_request(connection& on, std::uint64_t position) noexcept override {
        engine& e = engine_;
        detail::receiver& receiver = receiver_;
        const encoded_command& command = encoded();
        const auto ends = deadline();
        const auto number = this->number();
        void* const here = this;
        this->~lone_call();
        auto* const r = new (here) started_request{e, receiver};
        r->set_command(command.bytes(), command.facts());
        r->set_deadline(ends);
        e.complete_lone(*r, number, on, position);
        return *r;
    }

  private:
    [[gnu::noinline]] void end_misread() {
        detail::receiver& r = receiver_;
        {
            const std::lock_guard lock{engine_.mutex()};
            r.fail(engine_.with_circumstances(*this, *r.misread()));
        }
        r.finish();
    }

    lone_call(engine& e, const encoded_command& c, detail::receiver& r) noexcept
        : lone_command{c}, engine_{e}, receiver_{r} {}

    engine& engine_;
    detail::receiver& receiver_;
};

static_assert(sizeof(lone_call) <= detail::call_storage::size);

}  // namespace valkeyxx::clients
