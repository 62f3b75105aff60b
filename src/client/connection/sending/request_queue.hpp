// The requests that wait for a connection: until it is ready, or while it is parked.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Reasons why requests wait although the connection is ready.
enum class parked_by : std::uint16_t {
    owner = 1,            ///< connection::park()
    transaction = 2,      ///< the first transaction is in progress: see transaction_writer
    renewal = 4,          ///< connection::renew()
    question = 8,         ///< connection::ask_first()
    greeting = 16,        ///< an incomplete handshake is to be repeated
    last_reply = 32,      ///< the server is about to close the connection
    silence = 64,         ///< see protocol::liveness::holds_back()
    lone_question = 128,  ///< a question is sent alone: see routing::question_memory
    identity = 256,       ///< the node has been too busy to say to which cluster it belongs
};

/// Each request knows its index, in request::position.
class request_queue {
  public:
    [[nodiscard]] bool empty() const noexcept { return requests_.empty(); }
    /// The number of requests.
    [[nodiscard]] std::size_t count() const noexcept { return backlog_ + questions_; }
    /// The same without the client's own commands.
    [[nodiscard]] std::size_t backlog() const noexcept { return backlog_; }
    /// The size of all requests. Adds it up.
    [[nodiscard]] std::size_t bytes() const noexcept;

    template <class Test>
    [[nodiscard]] bool any_of(Test test) const {
        return std::any_of(requests_.begin(), requests_.end(),
                           [&](const request* r) { return r != nullptr && test(*r); });
    }

    template <class Use>
    void for_each(Use use) const {
        for (request* const r : requests_) {
            if (r != nullptr) use(*r);
        }
    }

    void add(request& r);
    void remove(const request& r) noexcept;
    /// Empties the queue. Returns its requests in the order of their submission.
    [[nodiscard]] std::vector<request*> take_all() noexcept;
    /// The same, but adding them again needs no memory.
    [[nodiscard]] std::vector<request*> take_all_and_reserve();

    void park(parked_by reason) noexcept { parked_ |= bit(reason); }
    void unpark(parked_by reason) noexcept { parked_ &= static_cast<std::uint16_t>(~bit(reason)); }
    [[nodiscard]] bool is_parked() const noexcept { return parked_ != 0; }
    [[nodiscard]] bool is_parked(parked_by reason) const noexcept { return (parked_ & bit(reason)) != 0; }
    [[nodiscard]] bool is_parked_only(parked_by reason) const noexcept { return parked_ == bit(reason); }
    /// Whether the connection is to be closed when all replies have arrived.
    [[nodiscard]] bool awaits_replacement() const noexcept {
        return (parked_ & (bit(parked_by::renewal) | bit(parked_by::greeting) | bit(parked_by::last_reply))) != 0;
    }

    /// Whether something is to be done when all replies have arrived.
    [[nodiscard]] bool awaits_replies() const noexcept {
        return awaits_replacement() || is_parked(parked_by::lone_question);
    }

    /// The connection has ended. Requests that are still here wait for the next one.
    void reset() noexcept { parked_ &= bit(parked_by::owner); }

  private:
    static constexpr std::uint16_t bit(parked_by reason) noexcept { return static_cast<std::uint16_t>(reason); }
    void close_gaps() noexcept;

    std::vector<request*> requests_;  // null: given up; the last one is not null
    std::size_t backlog_ = 0;         // how many of them are users' commands
    std::size_t questions_ = 0;       // and how many are the client's own
    std::uint16_t parked_ = 0;
};

}  // namespace valkeyxx::clients
