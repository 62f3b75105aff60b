// Keeps a program from sharing an io_context with a library whose Asio has another layout. Internal.
//
// [[VALKEYXX_SAME_ASIO]] adds the version and the settings to the symbol of a function. If those of the library differ,
// the linker misses, for example, `context[abi:needs_library_built_with_boost_version_1_91]()`.
#pragma once

#include <valkeyxx/detail/requirements.hpp>

#if __has_include(<boost/version.hpp>)
#    include <boost/version.hpp>
#    define VALKEYXX_ASIO_VERSION "needs_library_built_with_boost_version_" BOOST_LIB_VERSION
#else
#    define VALKEYXX_ASIO_VERSION "needs_boost_in_the_include_path"
#endif

#ifdef BOOST_ASIO_DISABLE_THREADS
#    define VALKEYXX_ASIO_THREADS "_and_BOOST_ASIO_DISABLE_THREADS"
#else
#    define VALKEYXX_ASIO_THREADS
#endif

#ifdef BOOST_ASIO_DISABLE_EPOLL
#    define VALKEYXX_ASIO_REACTOR "_and_BOOST_ASIO_DISABLE_EPOLL"
#else
#    define VALKEYXX_ASIO_REACTOR
#endif

#if defined(BOOST_ASIO_ENABLE_HANDLER_TRACKING) && !defined(BOOST_ASIO_CUSTOM_HANDLER_TRACKING)
#    define VALKEYXX_ASIO_TRACKING "_and_BOOST_ASIO_ENABLE_HANDLER_TRACKING"
#else
#    define VALKEYXX_ASIO_TRACKING
#endif

// These change how a thread finds its event loops, and the memory that it keeps for them.
#ifdef BOOST_ASIO_DISABLE_THREAD_KEYWORD_EXTENSION
#    define VALKEYXX_ASIO_THREAD_LOCAL "_and_BOOST_ASIO_DISABLE_THREAD_KEYWORD_EXTENSION"
#else
#    define VALKEYXX_ASIO_THREAD_LOCAL
#endif

#ifdef BOOST_ASIO_HAS_IO_URING
#    define VALKEYXX_ASIO_IO_URING "_and_BOOST_ASIO_HAS_IO_URING"
#else
#    define VALKEYXX_ASIO_IO_URING
#endif

#ifdef BOOST_ASIO_DISABLE_STD_ALIGNED_ALLOC
#    define VALKEYXX_ASIO_ALLOCATION "_and_BOOST_ASIO_DISABLE_STD_ALIGNED_ALLOC"
#else
#    define VALKEYXX_ASIO_ALLOCATION
#endif

#if !defined(__cpp_exceptions) || defined(BOOST_NO_EXCEPTIONS) || defined(BOOST_ASIO_NO_EXCEPTIONS)
#    define VALKEYXX_ASIO_EXCEPTIONS "_and_without_exceptions"
#else
#    define VALKEYXX_ASIO_EXCEPTIONS
#endif

// Asio's own headers define the default, which is 2.
#if defined(BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE) && BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE != 2
#    define VALKEYXX_ASIO_QUOTED(text) #text
#    define VALKEYXX_ASIO_VALUE(macro) VALKEYXX_ASIO_QUOTED(macro)
#    define VALKEYXX_ASIO_CACHE \
        "_and_BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE_" VALKEYXX_ASIO_VALUE(BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE)
#else
#    define VALKEYXX_ASIO_CACHE
#endif

#ifdef __GNUC__
#    define VALKEYXX_SAME_ASIO                                                                                \
        gnu::abi_tag(VALKEYXX_ASIO_VERSION VALKEYXX_ASIO_THREADS VALKEYXX_ASIO_REACTOR VALKEYXX_ASIO_TRACKING \
                         VALKEYXX_ASIO_THREAD_LOCAL VALKEYXX_ASIO_IO_URING VALKEYXX_ASIO_ALLOCATION           \
                             VALKEYXX_ASIO_EXCEPTIONS VALKEYXX_ASIO_CACHE)
#else
#    define VALKEYXX_SAME_ASIO
#endif

namespace valkeyxx::detail {

/// For headers whose templates use the io_context of a client. Returns true.
[[VALKEYXX_SAME_ASIO]] bool asio_support() noexcept;

}  // namespace valkeyxx::detail
