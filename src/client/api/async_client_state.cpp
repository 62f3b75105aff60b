#include "client/api/async_client_state.hpp"

#include <utility>

#include "base/same_asio.hpp"
#include "config/checked.hpp"
#include "io/context.hpp"

namespace valkeyxx {
namespace {

io::context& of_same_asio(io::context& users) {
    if (!io::finds_scheduler(users)) {
        throw exception{error{errc::invalid_argument,
                              "your io_context was compiled with other settings than valkeyxx, such as -fno-rtti: "
                              "use the same ones, or leave the io_context out, so that the client has its own"}};
    }
    base::has_same_asio.store(true, std::memory_order_relaxed);  // or the constructor would not have linked
    return users;
}

}  // namespace

async_client::state::state(io::context& users, config settings, detail::server_kind servers)
    : engine{std::make_shared<clients::engine>(of_same_asio(users),
                                               detail::checked(std::move(settings), servers.layout), servers,
                                               clients::drive::by_loop)} {}

async_client::state::state(config settings, detail::server_kind servers) {
    settings = detail::checked(std::move(settings), servers.layout);
    own_loop = std::make_shared<clients::own_loop>();
    engine =
        std::make_shared<clients::engine>(own_loop->context(), std::move(settings), servers, clients::drive::by_loop);
    own_loop->start();
}

async_client::state::~state() {
    engine->turns().leave_loop();
    if (own_loop) own_loop->finish_posted();
}

void async_client::state::close() const {
    // A completion may destroy the client, and then throw an exception, which needs the event loop.
    const auto kept = std::pair{own_loop, engine};
    kept.second->turns().close_and_tell();
}

}  // namespace valkeyxx
