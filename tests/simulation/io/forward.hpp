// Declares the classes of context.hpp and stream.hpp.
#pragma once

namespace valkeyxx::io {

class context;
class timer;
struct transfer;
class stream;

}  // namespace valkeyxx::io
