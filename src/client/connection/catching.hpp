// Wraps user functions that run while the client changes its state: exceptions that they throw are counted and not
// propagated.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::clients {

using exception_count = std::shared_ptr<std::atomic<std::uint64_t>>;

/// If `remap` throws, the address stays as the cluster has reported it. Empty if `remap` is empty.
std::function<endpoint(const endpoint&)> catching(std::function<endpoint(const endpoint&)> remap,
                                                  exception_count thrown);

/// Returns `otherwise` if `pause` throws. Empty if `pause` is empty.
std::function<time_span(int)> catching(std::function<time_span(int)> pause, time_span otherwise,
                                       exception_count thrown);

}  // namespace valkeyxx::clients
