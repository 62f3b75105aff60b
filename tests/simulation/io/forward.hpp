// Declares the classes of context.hpp and stream.hpp.
#pragma once

namespace valkeyxx::io {

class context;
class timer;
class stream;

}  // namespace valkeyxx::io
