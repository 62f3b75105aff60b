// A coroutine that starts immediately and cannot be awaited.
#pragma once

#include <coroutine>
#include <exception>

namespace valkeyxx::bench {

struct detached {
    // NOLINTBEGIN(readability-convert-member-functions-to-static): the compiler calls them on an object
    struct promise_type {
        detached get_return_object() noexcept { return {}; }
        std::suspend_never initial_suspend() noexcept { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() noexcept {}
        [[noreturn]] void unhandled_exception() noexcept { std::terminate(); }
    };
    // NOLINTEND(readability-convert-member-functions-to-static)
};

}  // namespace valkeyxx::bench
