// What the library requires of each file that includes one of its headers. Internal.
#pragma once

#if __cplusplus < 202002L && !(defined(_MSVC_LANG) && _MSVC_LANG >= 202002L)
#    error "valkeyxx needs C++20: compile this file with -std=c++20. Other files may stay older: see examples/cxx17."
// After #error, compilers go on and print hundreds of errors. A missing file stops them.
#    include <stopped, since valkeyxx needs C++20>
#endif

// Older versions accept the headers, but some of them corrupt memory in a co_await expression.
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 16
#    error "valkeyxx needs GCC 16, Clang 22 or newer: compile this file with such a compiler."
#    include <stopped, since valkeyxx needs a newer compiler>
#endif

#include <version>

#ifdef _GLIBCXX_DEBUG
namespace valkeyxx::detail {

/// This mode changes the layout of containers. Only a library in the same mode has the function, so the linker names
/// the cause.
bool library_must_also_be_built_with_GLIBCXX_DEBUG() noexcept;  // NOLINT(readability-identifier-naming): a macro's name
inline const bool has_same_containers = library_must_also_be_built_with_GLIBCXX_DEBUG();

}  // namespace valkeyxx::detail
#endif

#if defined(_GLIBCXX_USE_CXX11_ABI) && !_GLIBCXX_USE_CXX11_ABI
namespace valkeyxx::detail {

/// The same for the layout of std::string.
bool library_must_also_be_built_with_GLIBCXX_USE_CXX11_ABI_0() noexcept;  // NOLINT(readability-identifier-naming)
inline const bool has_same_strings = library_must_also_be_built_with_GLIBCXX_USE_CXX11_ABI_0();

}  // namespace valkeyxx::detail
#endif
