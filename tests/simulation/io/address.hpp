// The simulated network has only TCP. Asio's header for that would bring its event loop with it.
#pragma once

#include <boost/asio/ip/basic_endpoint.hpp>

namespace valkeyxx::io {

struct simulated_tcp;
using address = boost::asio::ip::basic_endpoint<simulated_tcp>;

}  // namespace valkeyxx::io
