// What the headers need to throw and catch, also in programs that are compiled with -fno-exceptions. Internal.
#pragma once

#include <valkeyxx/detail/requirements.hpp>

// Such a program has neither try nor catch. Use one VALKEYXX_CATCH, without a name, after each VALKEYXX_TRY.
#if defined(__cpp_exceptions)
#    define VALKEYXX_TRY try
#    define VALKEYXX_CATCH(type) catch (type)
#else
#    define VALKEYXX_TRY if (true)
#    define VALKEYXX_CATCH(type) else
#endif

namespace valkeyxx {
class error;
}

namespace valkeyxx::detail {

/// Throws `exception`. In a program that is compiled with -fno-exceptions, nothing catches it: std::terminate() prints
/// the message and ends the program.
[[noreturn]] void throw_error(const error& why);

/// In a handler for `exception`: its error.
error caught_error() noexcept;

/// In a handler for everything that a decoder throws: the error for the command whose reply it decoded.
error decoding_error() noexcept;

}  // namespace valkeyxx::detail
