#include <valkeyxx/detail/requirements.hpp>

#ifdef _GLIBCXX_DEBUG
bool valkeyxx::detail::library_must_also_be_built_with_GLIBCXX_DEBUG() noexcept {
    return true;
}
#endif
