#include "client/engine/fork.hpp"

#include <mutex>
#include <utility>
#include <vector>

#include "base/immortal.hpp"
#include "client/engine/engine.hpp"
#include "io/system/system.hpp"

#include <valkeyxx/detail/after_fork.hpp>

namespace valkeyxx::clients {
namespace {

struct registry {
    std::mutex mutex;  // only for this struct; locked after any engine's mutex
    boost::intrusive::list<fork_watch> engines;
    std::vector<const void*> left;
};

bool forked = false;  // only written in a new child, which has one thread
thread_local bool refusing = false;

void prepare();
void in_parent();
void in_child();

// Never destroyed, since clients may be destroyed later.
registry& everybody() {
    static const base::immortal<registry*> all{[] {
        io::system::on_fork(prepare, in_parent, in_child);
        return new registry;
    }()};
    return **all;
}

// While the mutex is locked, no other thread changes the list, so it is valid in the child.
void prepare() {
    everybody().mutex.lock();
}

void in_parent() {
    everybody().mutex.unlock();
}

void in_child() {
    for (const fork_watch& w : everybody().engines) w.of().became_inherited();
    forked = true;
    everybody().mutex.unlock();
}

}  // namespace

fork_watch::fork_watch(engine& e) : engine_{e} {
    const std::lock_guard lock{everybody().mutex};
    everybody().engines.push_back(*this);
}

fork_watch::~fork_watch() {
    const std::lock_guard lock{everybody().mutex};
    everybody().engines.erase(everybody().engines.iterator_to(*this));
}

void leave_behind(const void* inherited) noexcept {
    const std::lock_guard lock{everybody().mutex};
    everybody().left.push_back(inherited);
}

refusal::refusal() noexcept : before_{std::exchange(refusing, true)} {}

refusal::~refusal() {
    refusing = before_;
}

}  // namespace valkeyxx::clients

bool valkeyxx::detail::refuses_here() noexcept {
    return clients::forked && clients::refusing;
}

bool valkeyxx::detail::is_forked_child() noexcept {
    return clients::forked;
}
