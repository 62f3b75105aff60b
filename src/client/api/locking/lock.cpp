#include <valkeyxx/lock.hpp>

#include <new>
#include <utility>

namespace valkeyxx {

using std::chrono::milliseconds;

lock::lock(client& c, std::string name, lock_options options)
    : client_{&c},
      terms_{std::move(name), detail::new_lock_token(), options.lease},
      retry_every_{options.retry_every} {}

lock::~lock() {
    if (!hold_.possible()) return;
    try {
        static_cast<void>(release());
    } catch (const std::bad_alloc&) {
        // The lock ends with its lease, as after any other failure.
    }
}

bool lock::try_acquire() {
    for (;;) {
        const auto holder = client_->try_execute(terms_.acquire());
        if (terms_.falls_back(holder)) continue;
        if (const auto ours = hold_.answered(holder, terms_)) return *ours;
        if (hold_.renewed(ask(detail::lock_change::renew(terms_), true))) return true;
    }
}

bool lock::acquire(milliseconds patience) {
    const detail::lock_course course{patience, retry_every_};
    while (!try_acquire()) {
        const auto pause = course.next();
        if (!pause) return false;
        detail::pause(*client_, *pause);
    }
    return true;
}

result<void> lock::ask(detail::lock_change change, bool held) {
    if (auto why = change.refusal(held)) return *std::move(why);
    for (;;) {
        if (auto outcome = change.answered(client_->try_execute(change.question()))) return *std::move(outcome);
    }
}

result<void> lock::release() {
    auto released = ask(detail::lock_change::release(terms_), hold_.begin_release());
    hold_.released(released);
    return released;
}

result<void> lock::extend(milliseconds lease) {
    return ask(detail::lock_change::extend(terms_, lease), held());
}

result<void> lock::prolong(milliseconds more) {
    return ask(detail::lock_change::prolong(terms_, more), held());
}

bool lock::owned() {
    return client_->execute(terms_.holder(), on_primary()) == terms_.token();
}

bool lock::locked() {
    return client_->execute(terms_.locked(), on_primary());
}

}  // namespace valkeyxx
