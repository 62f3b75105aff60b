// What the errors of commands mean to a pattern.
#pragma once

#include <valkeyxx/error.hpp>

namespace valkeyxx::patterns {

/// Whether the shard cannot serve the command now, but may do so later without any change to the program or its
/// permissions: timeouts, lost connections, CLUSTERDOWN, LOADING, READONLY, OOM ...
[[nodiscard]] bool is_outage(const error& why);

/// Whether the reply was above `config::max_reply_bytes` or `max_reply_values`.
[[nodiscard]] bool is_too_large(const error& why);

[[nodiscard]] error closed_error();
/// With the context of the command that runner::close() has ended.
[[nodiscard]] error closed_error(const error& ended) noexcept;
[[nodiscard]] error inherited_error();
[[nodiscard]] error cancelled_error();

}  // namespace valkeyxx::patterns
