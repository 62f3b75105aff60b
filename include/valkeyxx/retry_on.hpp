// Which failures make the client try a command again: for all commands with `config::retries`, for one with retry().
//
//   c.retries = vk::retry_on::usual | vk::retry_on::busy;
//   cluster.execute(get("user:1").retry(vk::retry_on::nothing));      // the first failure is returned
#pragma once

#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

/// Failures after which the client tries a command again, until its deadline. A set. Redirects (MOVED, ASK) are
/// followed in any case.
enum class retry_on : std::uint8_t {
    nothing = 0,
    /// There is no connection to the node, or it was lost before the reply came. `config::repeat` decides whether a
    /// command that the server may have received is repeated.
    connection = 1,
    topology = 2,    ///< slots or roles are changing: TRYAGAIN, CLUSTERDOWN, MASTERDOWN, READONLY, UNBLOCKED
    not_ready = 4,   ///< the node cannot serve the command yet: LOADING, NOREPLICAS
    busy = 8,        ///< a script or a function occupies the server: BUSY
    resources = 16,  ///< the server has no memory, or cannot save its data: OOM, MISCONF
    usual = connection | topology | not_ready,
    everything = usual | busy | resources,
};

constexpr retry_on operator|(retry_on a, retry_on b) noexcept {
    return static_cast<retry_on>(static_cast<unsigned>(a) | static_cast<unsigned>(b));
}
constexpr retry_on operator&(retry_on a, retry_on b) noexcept {
    return static_cast<retry_on>(static_cast<unsigned>(a) & static_cast<unsigned>(b));
}
/// All others.
constexpr retry_on operator~(retry_on a) noexcept {
    return static_cast<retry_on>(~static_cast<unsigned>(a) & static_cast<unsigned>(retry_on::everything));
}

}  // namespace valkeyxx
