// The public classes of the lock, which run the tasks of a lock_owner.
#include <valkeyxx/lock.hpp>

#include <new>
#include <utility>

#include "base/immortal.hpp"
#include "io/context.hpp"
#include "patterns/common/client_defaults.hpp"
#include "patterns/lock/lock_owner.hpp"

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/cancel.hpp>
#include <valkeyxx/patterns/detail/lock_operations.hpp>

namespace valkeyxx {

using patterns::locking::lock_owner;

struct basic_lock::state {
    template <class Client>
    state(Client& c, std::string name, const lock_options& options)
        : owner{std::make_shared<lock_owner>(patterns::runner_for(c), std::move(name),
                                             patterns::locking::lock_settings{patterns::with_defaults_of(c, options)},
                                             c.command_timeout())} {}
    state(const state&) = delete;
    ~state() { owner->close(); }

    /// For calls that can find a loss: a function of on_loss() may destroy the lock.
    [[nodiscard]] std::shared_ptr<lock_owner> kept() const noexcept { return owner; }

    std::shared_ptr<lock_owner> owner;  // asynchronous calls share it
};

basic_lock::basic_lock(client& c, std::string name, const lock_options& options)
    : state_{std::make_shared<state>(c, std::move(name), options)} {}

basic_lock::basic_lock(async_client& c, std::string name, const lock_options& options)
    : state_{std::make_shared<state>(c, std::move(name), options)} {}

bool basic_lock::held() const noexcept {
    return state_ && state_->owner->is_held();
}

const std::string& basic_lock::token() const noexcept {
    static const base::immortal<std::string> none{""};
    return state_ ? state_->owner->token() : *none;
}

std::int64_t basic_lock::fencing_number() const {
    return state_->owner->fencing_number().value();
}

void basic_lock::on_loss(std::function<void(const error&)> tell) {
    state_->kept()->on_loss(std::move(tell)).value();
}

void basic_lock::on_loss(const cancel_source& source) {
    on_loss([source](const error& /*why*/) { source.cancel(); });
}

lock::lock(client& c, std::string name, lock_options options) : basic_lock{c, std::move(name), options} {}

lock::~lock() {
    if (!state_ || !state_->owner->needs_release()) return;
    try {
        static_cast<void>(release());
    } catch (const std::bad_alloc&) {
        // The lock ends with its lease, as after any other failure.
    }
}

bool lock::try_acquire() {
    return state_->kept()->try_acquire(detail::event::never()).get().value();
}

bool lock::acquire(time_span patience) {
    return state_->kept()->acquire(patience, detail::event::never()).get().value();
}

result<void> lock::release() {
    return state_ ? state_->kept()->release(detail::event::never()).get() : detail::moved_from();
}

result<void> lock::extend(time_span lease) {
    return state_ ? state_->kept()->extend(lease, detail::event::never()).get() : detail::moved_from();
}

result<void> lock::prolong(time_span more) {
    return state_ ? state_->kept()->prolong(more, detail::event::never()).get() : detail::moved_from();
}

bool lock::owned() {
    return state_->kept()->owned(detail::event::never()).get().value();
}

bool lock::locked() {
    return state_->owner->locked(detail::event::never()).get().value();
}

namespace detail {

boost::asio::io_context& lock_operations::loop() const {
    return client_->context();
}

template <class T, class Begin>
operation<T> lock_operations::operation_of(Begin begin) const {
    if (!state_) {
        return [on = &loop()](const event& /*stop*/, const completion<T>& done) {
            io::post(*on, [done] { done(moved_from(), nullptr); });
        };
    }
    return [owner = state_->owner, begin](const event& stop, completion<T> done) {
        owner->run().spawn(patterns::report<T>(owner, begin(*owner, stop), std::move(done)));
    };
}

operation<bool> lock_operations::acquiring(std::optional<std::chrono::milliseconds> patience) const {
    return operation_of<bool>([patience](lock_owner& owner, const event& stop) {
        return patience ? owner.acquire(*patience, stop) : owner.try_acquire(stop);
    });
}

operation<void> lock_operations::releasing() const {
    return operation_of<void>([](lock_owner& owner, const event& stop) { return owner.release(stop); });
}

operation<void> lock_operations::extending(std::chrono::milliseconds lease) const {
    return operation_of<void>([lease](lock_owner& owner, const event& stop) { return owner.extend(lease, stop); });
}

operation<void> lock_operations::prolonging(std::chrono::milliseconds more) const {
    return operation_of<void>([more](lock_owner& owner, const event& stop) { return owner.prolong(more, stop); });
}

operation<bool> lock_operations::asking_if_owned() const {
    return operation_of<bool>([](lock_owner& owner, const event& stop) { return owner.owned(stop); });
}

operation<bool> lock_operations::asking_if_locked() const {
    return operation_of<bool>([](lock_owner& owner, const event& stop) { return owner.locked(stop); });
}

}  // namespace detail
}  // namespace valkeyxx
