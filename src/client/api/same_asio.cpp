#include "base/same_asio.hpp"

#include <valkeyxx/detail/same_asio.hpp>

bool valkeyxx::detail::asio_support() noexcept {
    base::has_same_asio.store(true, std::memory_order_relaxed);
    return true;
}
