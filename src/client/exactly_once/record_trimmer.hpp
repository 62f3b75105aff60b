// Removes large replies from records when the callers have them, so that the server does not keep them until the
// records expire. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>

#include "features/exactly_once/once_request.hpp"
#include "routing/router.hpp"

namespace valkeyxx::clients {

class engine;
class internal_query;

class record_trimmer {
  public:
    /// Smaller replies stay: another call of a script would cost the server more than they do.
    static constexpr std::size_t least_bytes = 4096;

    explicit record_trimmer(engine& e);
    ~record_trimmer();

    /// Nobody waits for the result. If it fails, the record expires as usual.
    /// @param ended  will not be sent again
    void trim(const features::once_request& ended, routing::node_id at) noexcept;

  private:
    engine& engine_;
    std::deque<std::unique_ptr<internal_query>> sent_;
};

}  // namespace valkeyxx::clients
