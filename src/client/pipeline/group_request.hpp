// Commands of a pipeline that take effect once, together. The request of the first one is sent for all of them, but
// each gets a result of its own, and the observer sees each. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>

#include "client/pipeline/batch.hpp"

namespace valkeyxx::detail {

class batch::group_request {
  public:
    group_request(batch& of, features::once_group& group) noexcept : of_{of}, group_{group} {}

    void submit() noexcept;
    /// @param replies  an array with one for each command
    void replied(reply_view replies) noexcept;
    void failed(const error& why) noexcept;

  private:
    // Gives the request of the first command a once_call for all. nullptr: they have failed.
    [[nodiscard]] clients::once_call* substitute() noexcept;
    [[nodiscard]] clients::once_call& make_call();
    // For a group that has not run. True: other requests have taken its place.
    [[nodiscard]] bool is_divided_after(const error& why) noexcept;
    // For one of those. @param number  of its first command
    void start_after(const clients::once_call& refused, const error& why, std::uint64_t number) noexcept;
    // nullptr: the group stands in place of another, and is not divided again.
    [[nodiscard]] const clients::once_call** call() const noexcept;

    [[nodiscard]] part& first() const noexcept;
    [[nodiscard]] const command_facts& facts_of(std::size_t index) const noexcept;
    // Gives the command's request the state that it would have if it had been sent itself.
    part& restore(std::size_t index) noexcept;
    // Each command gets the error.
    void store_failure(const error& why) noexcept;
    void store(std::size_t index, reply_view reply) noexcept;
    void store(std::size_t index, const error& why, executed ran) noexcept;

    batch& of_;
    features::once_group& group_;
};

}  // namespace valkeyxx::detail
