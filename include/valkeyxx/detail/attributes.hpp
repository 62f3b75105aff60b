// The names of attributes for each compiler, as in [[VALKEYXX_NOINLINE]]. Internal.
#pragma once

#include <valkeyxx/detail/requirements.hpp>

#if defined(__GNUC__) || defined(__clang__)
#    define VALKEYXX_ALWAYS_INLINE gnu::always_inline
#    define VALKEYXX_NOINLINE gnu::noinline
#elif defined(_MSC_VER)
#    define VALKEYXX_ALWAYS_INLINE msvc::forceinline
#    define VALKEYXX_NOINLINE msvc::noinline
#else
#    define VALKEYXX_ALWAYS_INLINE
#    define VALKEYXX_NOINLINE
#endif

// For a class whose type information must be the same in all shared libraries.
#if defined(__GNUC__)
#    define VALKEYXX_VISIBLE gnu::visibility("default")
#else
#    define VALKEYXX_VISIBLE
#endif

// Ends the declaration of a function that must not be called: `VALKEYXX_REFUSED("what to write instead")`, between the
// other two macros. GCC prints the reason of C++26 in each standard. For a deleted function, Clang lists all overloads.
#if defined(__GNUC__) && !defined(__clang__)
#    define VALKEYXX_REFUSED(reason) = delete (reason)
#    define VALKEYXX_BEGIN_REFUSALS \
        _Pragma("GCC diagnostic push") _Pragma("GCC diagnostic ignored \"-Wc++26-extensions\"")
#    define VALKEYXX_END_REFUSALS _Pragma("GCC diagnostic pop")
#else
#    ifdef __clang__
#        define VALKEYXX_REFUSED(reason) __attribute__((unavailable(reason)))
#    else
#        define VALKEYXX_REFUSED(reason) = delete
#    endif
#    define VALKEYXX_BEGIN_REFUSALS
#    define VALKEYXX_END_REFUSALS
#endif
