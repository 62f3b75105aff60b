#include "client/api/own_loop.hpp"

#include "io/context.hpp"
#include "io/event.hpp"

namespace valkeyxx::clients {

own_loop::own_loop() : context_{std::make_shared<io::context>(1)}, busy_{*context_} {}

own_loop::~own_loop() {
    busy_.reset();
    // Timers and coroutines of the user could keep the loop running for long, and would find no client. The loop stops
    // in the second step, because the function that it is running now may still post something.
    io::post(*context_, [loop = context_.get()] { io::post(*loop, [loop] { loop->stop(); }); });
    if (!thread_.joinable()) return;
    if (thread_.get_id() == io::this_thread_id()) {
        thread_.detach();
    } else {
        thread_.join();
    }
}

void own_loop::start() {
    thread_ = io::start_thread([context = context_] { context->run(); });
}

void own_loop::finish_posted() {
    if (thread_.get_id() == io::this_thread_id() || context_->stopped()) return;
    io::event reached;
    io::post(*context_, [&reached] { reached.set(io::event::news::done); });
    reached.wait();
}

}  // namespace valkeyxx::clients
