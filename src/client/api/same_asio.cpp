#include <valkeyxx/detail/same_asio.hpp>

bool valkeyxx::detail::asio_support() noexcept {
    return true;
}
