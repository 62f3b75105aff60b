#include "machine/fiber.hpp"

#include <sys/mman.h>
#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

// Null without the address sanitizer, which must be told of each change of the stack.
extern "C" {
// NOLINTBEGIN(readability-identifier-naming): the sanitizer's names
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** kept, const void* stack, std::size_t size);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* kept, const void** earlier_stack, std::size_t* earlier_size);
// NOLINTEND(readability-identifier-naming)
}

namespace valkeyxx::simulation {
namespace {

constexpr std::size_t stack_size = 1024 * 1024;  // only the pages that are used take memory
constexpr std::size_t guard_size = 64 * 1024;    // at its end, so that an overflow is a crash

// Many runs have a thread of their own, and a process can have only so many mappings.
struct stacks : std::vector<void*> {
    stacks() = default;
    stacks(const stacks&) = delete;
    stacks& operator=(const stacks&) = delete;
    ~stacks() {
        for (void* const stack : *this) ::munmap(stack, stack_size);
    }
};

thread_local stacks spare_stacks;
thread_local fiber* resumed_fiber = nullptr;

void* take_stack() {
    if (!spare_stacks.empty()) {
        void* const stack = spare_stacks.back();
        spare_stacks.pop_back();
        return stack;
    }
    void* const stack = ::mmap(nullptr, stack_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (stack == MAP_FAILED || ::mprotect(stack, guard_size, PROT_NONE) != 0) {
        throw std::system_error{errno, std::generic_category(), "no stack for a simulated thread"};
    }
    return stack;
}

void leaves_for(const void* stack, std::size_t size, void** kept) {
    if (__sanitizer_start_switch_fiber != nullptr) __sanitizer_start_switch_fiber(kept, stack, size);
}

void has_come_from(const void** stack, std::size_t* size, void* kept) {
    if (__sanitizer_finish_switch_fiber != nullptr) __sanitizer_finish_switch_fiber(kept, stack, size);
}

}  // namespace

fiber::fiber(task<> body) : body_{std::move(body)}, stack_{take_stack()} {
    ::getcontext(&own_);
    own_.uc_stack.ss_sp = stack_;
    own_.uc_stack.ss_size = stack_size;
    own_.uc_link = &resumer_;
    ::makecontext(&own_, enter, 0);
}

fiber::~fiber() {
    spare_stacks.push_back(stack_);
}

void fiber::enter() {
    fiber& self = *resumed_fiber;
    has_come_from(&self.resumers_stack_, &self.resumers_size_, nullptr);
    self.body_();
    self.body_.reset();
    self.finished_ = true;
    leaves_for(self.resumers_stack_, self.resumers_size_, nullptr);
}

void fiber::resume() {
    resumed_fiber = this;
    void* kept = nullptr;
    leaves_for(stack_, stack_size, &kept);
    ::swapcontext(&resumer_, &own_);
    has_come_from(nullptr, nullptr, kept);
}

void fiber::pause() {
    void* kept = nullptr;
    leaves_for(resumers_stack_, resumers_size_, &kept);
    ::swapcontext(&own_, &resumer_);
    has_come_from(&resumers_stack_, &resumers_size_, kept);
}

}  // namespace valkeyxx::simulation
