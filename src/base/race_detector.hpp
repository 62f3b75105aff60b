// Tells the thread sanitizer of a program how the library passes memory between threads without a mutex.
//
// In a library that was built without it, the sanitizer sees mutexes, allocations and memcpy(), but no atomic
// operations. The build includes this file before all others, for the sake of the macros at its end.
#pragma once

#if defined(__SANITIZE_THREAD__)
#    define VALKEYXX_ATOMICS_ARE_SEEN 1
#elif defined(__has_feature)
#    if __has_feature(thread_sanitizer)
#        define VALKEYXX_ATOMICS_ARE_SEEN 1
#    endif
#endif

#if defined(VALKEYXX_WEAK_SYMBOLS) && !defined(VALKEYXX_ATOMICS_ARE_SEEN)

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the names of the sanitizer and libstdc++
extern "C" {
[[gnu::weak, gnu::cold, gnu::nothrow, gnu::visibility("default")]] void __tsan_release(void* address);
[[gnu::weak, gnu::cold, gnu::nothrow, gnu::visibility("default")]] void __tsan_acquire(void* address);
}

/// What this thread has done happens before what follows a later VALKEYXX_ACQUIRED() with the same address.
#    define VALKEYXX_RELEASING(address) (__tsan_release != nullptr ? __tsan_release(address) : void())
#    define VALKEYXX_ACQUIRED(address) (__tsan_acquire != nullptr ? __tsan_acquire(address) : void())

// For the counters of std::shared_ptr.
#    define _GLIBCXX_SYNCHRONIZATION_HAPPENS_BEFORE(address) VALKEYXX_RELEASING(address)
#    define _GLIBCXX_SYNCHRONIZATION_HAPPENS_AFTER(address) VALKEYXX_ACQUIRED(address)
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

#else

#    define VALKEYXX_RELEASING(address) static_cast<void>(address)
#    define VALKEYXX_ACQUIRED(address) static_cast<void>(address)

#endif
