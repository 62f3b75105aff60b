// A command of an asynchronous client that has not needed a request so far. It is constructed in the storage that its
// receiver provides; if it becomes a request, that takes its place there.
#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>

#include "client/api/started_request.hpp"
#include "client/connection/lone_command.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

class lone_call final : public async_command {
  public:
    /// Requires suits(c) and r.decodes_alone(), but not the engine's lock.
    [[nodiscard, gnu::always_inline]] static lone_call& make(engine& e, const encoded_command& c, detail::receiver& r,
                                                             detail::call_storage& storage) noexcept {
        auto* const call = new (storage.bytes) lone_call{e, c, r};
        call->set_deadline(e.lone_deadline());
        return *call;
    }

    void run() override {
        if (among().spare_in_use) [[unlikely]]
            return complete_apart();
        complete(among().spare);
    }
    request& become_request(connection& on, std::uint64_t position) noexcept override {
        const auto number = this->number();
        engine& e = engine_;
        started_request& r = replace_by_request();
        e.complete_lone(r, number, on, position);
        return r;
    }
    void submit_as_request() noexcept override {
        engine& e = engine_;
        started_request& r = replace_by_request();
        r.set_deadline(std::min(r.deadline(), e.default_deadline()));  // without what was added for a coarse clock
        e.submit(r);
    }

  private:
    lone_call(engine& e, const encoded_command& c, detail::receiver& r) noexcept
        : async_command{c}, engine_{e}, receiver_{r} {}

    started_request& replace_by_request() noexcept {
        engine& e = engine_;
        detail::receiver& receiver = receiver_;
        const encoded_command& command = encoded();
        const auto ends = deadline();
        void* const here = this;
        this->~lone_call();
        auto* const r = new (here) started_request{e, receiver};
        r->set_command(command.bytes(), command.facts());
        r->set_deadline(ends);
        return *r;
    }
    void complete(detail::spare_text& spare) {
        if (!receiver_.complete(reply(), spare)) [[unlikely]]  // otherwise this object is gone
            end_misread();
    }
    [[gnu::noinline]] void complete_apart() {
        detail::spare_text own;
        complete(own);
    }
    [[gnu::noinline]] void end_misread() {
        detail::receiver& r = receiver_;
        {
            const std::lock_guard lock{engine_.mutex()};
            r.fail(engine_.with_circumstances(*this, answered_by(), *r.misread()));
        }
        r.finish();
    }

    engine& engine_;
    detail::receiver& receiver_;
};

static_assert(sizeof(lone_call) <= detail::call_storage::size);

}  // namespace valkeyxx::clients
