// The part of async_lock that needs no Asio, and is compiled into the library. Internal.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/detail/operation.hpp>

namespace valkeyxx::detail {

class lock_operations : public basic_lock {
  protected:
    lock_operations(async_client& c, std::string name, const lock_options& options)
        : basic_lock{c, std::move(name), options}, client_{&c} {}

    [[nodiscard]] boost::asio::io_context& loop() const;

    /// @param patience  nullopt: one attempt
    [[nodiscard]] operation<bool> acquiring(std::optional<std::chrono::milliseconds> patience) const;
    [[nodiscard]] operation<void> releasing() const;
    [[nodiscard]] operation<void> extending(std::chrono::milliseconds lease) const;
    [[nodiscard]] operation<void> prolonging(std::chrono::milliseconds more) const;
    [[nodiscard]] operation<bool> asking_if_owned() const;
    [[nodiscard]] operation<bool> asking_if_locked() const;

  private:
    template <class T, class Begin>
    [[nodiscard]] operation<T> operation_of(Begin begin) const;

    async_client* client_;
};

}  // namespace valkeyxx::detail
