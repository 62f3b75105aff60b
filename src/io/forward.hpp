// Declares the classes that need Asio, for headers that only refer to them. Asio takes long to compile.
#pragma once

namespace boost::asio {
class io_context;
}

namespace valkeyxx::io {

using context = boost::asio::io_context;  // context.hpp
class timer;                              // context.hpp
struct transfer;                          // transfer.hpp
class stream;                             // stream.hpp

}  // namespace valkeyxx::io
