// Something that runs after the engine's lock was released: a completion handler of the user.
#pragma once

#include <cstdint>

#include <boost/intrusive/list.hpp>

namespace valkeyxx::clients {

class completion : public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::normal_link>> {
  public:
    /// The event loop passes exceptions on to its caller.
    virtual void run() = 0;

  protected:
    ~completion() = default;
};

/// If many commands are in flight, they are not in the fastest cache any more when they end. Loads the beginning of
/// one.
/// @param call  may be null
inline void prefetch_call(const void* call) noexcept {
    const auto at = reinterpret_cast<std::uintptr_t>(call);
    // NOLINTBEGIN(performance-no-int-to-ptr): nothing may be added to a null pointer
    __builtin_prefetch(reinterpret_cast<const void*>(at), 1);
    __builtin_prefetch(reinterpret_cast<const void*>(at + 64), 1);
    // NOLINTEND(performance-no-int-to-ptr)
}

}  // namespace valkeyxx::clients
