// The functions for threads and the process that Linux and the other POSIX systems share.
#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>  // NOLINT(modernize-deprecated-headers): <csignal> need not have the functions of POSIX
#include <sys/random.h>
#include <unistd.h>

#include <atomic>
#include <new>
#include <utility>

#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

// Signals are for the program's own threads. A new thread inherits the signals that are blocked while it is created.
// Signals that a thread causes itself, such as SIGSEGV, are not blocked, since callbacks run there and a crash must be
// reported.
class signals_blocked {
  public:
    signals_blocked() noexcept {
        sigset_t all;
        sigfillset(&all);
        for (const int own : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS}) sigdelset(&all, own);
        blocked_ = ::pthread_sigmask(SIG_BLOCK, &all, &before_) == 0;
    }
    signals_blocked(const signals_blocked&) = delete;
    signals_blocked& operator=(const signals_blocked&) = delete;
    ~signals_blocked() {
        if (blocked_) ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
    }

  private:
    sigset_t before_{};
    bool blocked_ = false;
};

// Takes a reference to the shared object with this code, and never returns it. There is no lock, since the caller may
// hold that of the loader.
void keep_code_loaded() noexcept {
    static constinit std::atomic<bool> is_kept = false;
    Dl_info ours{};
    if (is_kept.exchange(true) || ::dladdr(&is_kept, &ours) == 0) return;
    // Fails for the main program, which is never unloaded. The program must not find that error later.
    if (::dlopen(ours.dli_fname, RTLD_LAZY | RTLD_NOLOAD) == nullptr)
        ::dlerror();  // NOLINT(concurrency-mt-unsafe): per thread
}

}  // namespace

std::thread start_thread(std::function<void()> body) {
    keep_code_loaded();
    const signals_blocked here;
    return std::thread{std::move(body)};
}

std::int64_t process_id() noexcept {
    return ::getpid();
}

void on_fork(void (*before)(), void (*in_parent)(), void (*in_child)()) {
    if (::pthread_atfork(before, in_parent, in_child) != 0) throw std::bad_alloc{};
}

std::error_code fill_randomly(std::span<unsigned char> bytes) noexcept {
    if (::getentropy(bytes.data(), bytes.size()) == 0) return {};
    return {errno, std::generic_category()};
}

}  // namespace valkeyxx::io::system
