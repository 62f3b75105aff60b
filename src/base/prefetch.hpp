// Hints that memory will be used soon. Any address is harmless. Compilers other than GCC and Clang get no hint.
#pragma once

namespace valkeyxx::base {

[[gnu::always_inline]] inline void prefetch_to_read([[maybe_unused]] const void* memory) noexcept {
#ifdef __GNUC__
    __builtin_prefetch(memory, 0);
#endif
}

}  // namespace valkeyxx::base
