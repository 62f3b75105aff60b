#include <valkeyxx/cancel.hpp>

#include <cassert>
#include <utility>

#include "client/api/calls/thread_scopes.hpp"

#include <valkeyxx/detail/client_extension.hpp>

namespace valkeyxx {

bool this_thread_cancelled() noexcept {
    for (const cancel_scope* scope = clients::innermost_scope; scope != nullptr; scope = scope->outer_) {
        if (scope->cancelled_()) return true;
    }
    return false;
}

bool detail::is_in_cancel_scope() noexcept {
    return clients::innermost_scope != nullptr;
}

void cancel_scope::enter() noexcept {
    outer_ = std::exchange(clients::innermost_scope, this);
}

cancel_scope::~cancel_scope() {
    assert(clients::innermost_scope == this);
    clients::innermost_scope = outer_;
}

cancel_shield::cancel_shield() noexcept : hidden_{std::exchange(clients::innermost_scope, nullptr)} {}

cancel_shield::~cancel_shield() {
    clients::innermost_scope = hidden_;
}

}  // namespace valkeyxx
