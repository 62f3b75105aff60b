// The simulated network has only TCP.
#pragma once

#include <boost/asio/ip/tcp.hpp>

namespace valkeyxx::io {

using address = boost::asio::ip::tcp::endpoint;

}  // namespace valkeyxx::io
