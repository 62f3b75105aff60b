#include <valkeyxx/detail/requirements.hpp>

#ifdef _GLIBCXX_DEBUG
bool valkeyxx::detail::library_must_also_be_built_with_GLIBCXX_DEBUG() noexcept {
    return true;
}
#endif

#if defined(_GLIBCXX_USE_CXX11_ABI) && !_GLIBCXX_USE_CXX11_ABI
bool valkeyxx::detail::library_must_also_be_built_with_GLIBCXX_USE_CXX11_ABI_0() noexcept {
    return true;
}
#endif
