// Declares the classes of context.hpp and stream.hpp.
#pragma once

namespace boost::asio {
class io_context;
}

namespace valkeyxx::io {

using context = boost::asio::io_context;
class timer;
struct transfer;
class stream;

}  // namespace valkeyxx::io
