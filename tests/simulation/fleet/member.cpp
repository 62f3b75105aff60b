#include "fleet/member.hpp"

#include <mutex>
#include <utility>

#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/requests/async_request.hpp"
#include "config/checked.hpp"

namespace valkeyxx::simulation::fleet {

// Deletes itself when its completion runs.
class member::call final : private detail::receiver {
  public:
    call(encoded_command c, task<bool> done) : receiver{true}, command_{std::move(c)}, done_{std::move(done)} {}

    /// Requires the engine's lock.
    /// @param usual  the deadline without within()
    void start(clients::engine& e, time_point usual) {
        if (clients::async_request::suits(command_)) {
            auto& plain = clients::async_request::make_plain(e, command_, *this, storage_);
            e.called(e.times().now_for(usual));
            e.submit(plain);
            return;
        }
        auto& tracked = *new (storage_.bytes) clients::async_request{e, *this};
        tracked.set_command(command_.bytes(), command_.facts());
        tracked.set_deadline(usual);
        if (e.preparer().adopt(tracked, command_)) e.submit(tracked);
    }

  private:
    void deliver(reply_view reply) noexcept override { succeeded_ = !reply.is_error(); }
    void fail(error /*why*/) noexcept override { succeeded_ = false; }
    void finish() override {
        auto done = std::move(done_);
        const bool succeeded = succeeded_;
        delete this;
        done(succeeded);
    }
    bool complete(reply_view reply, detail::spare_text& /*spare*/) override {
        deliver(reply);
        finish();
        return true;
    }

    encoded_command command_;
    task<bool> done_;
    bool succeeded_ = false;
    detail::call_storage storage_;
};

member::member(world& w, io::context& loop)
    : command_timeout_{w.settings.client.command_timeout},
      engine_{std::make_shared<clients::engine>(loop, detail::checked(w.settings.client, detail::layout::cluster),
                                                clients::whole_cluster, clients::drive::by_loop, w.random.number())},
      remains_{engine_} {}

void member::start(encoded_command c, task<bool> done) {
    const std::unique_lock lock{engine_->mutex()};
    (new call{std::move(c), std::move(done)})->start(*engine_, scheduler::now() + command_timeout_);
    engine_->flush_soon();
}

void member::close() {
    {
        const clients::engine::turn turn{*engine_};
        engine_->close();
    }
    engine_.reset();
}

}  // namespace valkeyxx::simulation::fleet
