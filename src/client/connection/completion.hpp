// Something that runs after the engine's lock was released: a completion handler of the user.
#pragma once

#include <vector>

#include <boost/intrusive/slist.hpp>

#include "base/bytes.hpp"

#include <valkeyxx/detail/spare_text.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class completion
    : public boost::intrusive::slist_base_hook<boost::intrusive::link_mode<boost::intrusive::normal_link>> {
  public:
    /// The event loop passes exceptions on to its caller.
    virtual void run() = 0;
    /// Begins to load the memory that run() will need.
    virtual void prefetch() const noexcept {}

  protected:
    ~completion() = default;
};

using completion_queue = boost::intrusive::slist<completion, boost::intrusive::constant_time_size<false>,
                                                 boost::intrusive::cache_last<true>>;

/// The replies to those plain requests whose completions one thread runs in one round.
struct stored_replies {
    base::bytes text;
    std::vector<resp::node> nodes;  ///< of arrays
    detail::spare_text spare;
    const completion_queue* left = nullptr;  ///< during the round: the completions that have not begun
    bool spare_in_use = false;               ///< a completion is running the others, by closing the client
};

}  // namespace valkeyxx::clients
