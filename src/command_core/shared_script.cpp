#include <valkeyxx/detail/shared_script.hpp>

#include <atomic>
#include <cstddef>

#include "base/annotated_atomic.hpp"
#include "base/immortal.hpp"

namespace valkeyxx::detail {
namespace {

const std::string& no_script() noexcept {
    static const base::immortal<std::string> empty{std::string{}};
    return *empty;
}

}  // namespace

// Not a std::shared_ptr: the thread sanitizer of a program would not see how the library changes its count.
struct shared_script::state {
    std::string text;
    std::string digest;
    base::annotated_atomic<std::size_t> owners{1};
};

shared_script::shared_script(std::string text, std::string digest)
    : state_{new state{.text = std::move(text), .digest = std::move(digest)}} {}

const std::string& shared_script::text() const noexcept {
    return state_ != nullptr ? state_->text : no_script();
}

const std::string& shared_script::digest() const noexcept {
    return state_ != nullptr ? state_->digest : no_script();
}

void shared_script::share(state* of) noexcept {
    of->owners.plain().fetch_add(1, std::memory_order_relaxed);
}

void shared_script::release(state* of) noexcept {
    if (of->owners.fetch_sub(1) == 1) delete of;
}

}  // namespace valkeyxx::detail
