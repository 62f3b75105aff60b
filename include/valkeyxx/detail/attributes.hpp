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
