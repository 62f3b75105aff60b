// The compiler warns of one line: the result of try_take() is also true for a refused request.
#include <valkeyxx/patterns/rate_limiter.hpp>

// NOLINTNEXTLINE(misc-use-internal-linkage): an unused function would get a warning of its own
bool is_allowed(const valkeyxx::rate_limiter& limiter) {
#ifdef VALKEYXX_WRONG
    if (limiter.try_take("ada")) return true;
#endif
    if (!valkeyxx::result<bool>{false}) return false;
    if (auto named = limiter.try_take("ada")) return named->allowed;
    return limiter.try_take("ada").has_value() && limiter.take("ada");
}
