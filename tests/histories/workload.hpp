// Random writes of several clients to a few shared keys. It calls no client itself, so that it serves both the
// simulation and real servers.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <variant>
#include <vector>

#include "histories/recorder.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx::histories {

struct workload_plan {
    /// Their types follow from their places: string, counter, hash, list, set, string, and so on.
    std::vector<std::string> keys;
    int replicas = 0;        ///< that confirm a pop, to which config::confirmed_by does not apply
    bool any_slots = false;  ///< a transaction may have keys of several slots
    /// A command that does the same as APPEND, and that the client does not know; empty: there is none.
    std::string unlisted_append = {};
    // In how many percent of the single commands or calls.
    int named_percent = 10;
    int apart_percent = 5;
    int session_percent = 5;
    int hurried_percent = 0;  ///< of the named ones have little time, and are then looked up with find_outcome()
    std::chrono::milliseconds little_time{};
};

/// A call that has been recorded as started.
struct call {
    std::variant<command<value>, pipeline, transaction> what;
    std::vector<std::size_t> operations;  ///< their indexes; a pipeline has several
    bool in_session = false;
    /// To be sent if the call fails: find_outcome(). Its reply is for note_outcome().
    std::optional<command<value>> question = {};
};

/// The calls of one thread.
class caller {
  public:
    /// @param client       the number of its client, which has no other caller if it is asynchronous
    /// @param keeps_order  the client is asynchronous
    caller(const workload_plan& plan, recorder& into, int client, bool keeps_order, std::uint64_t seed);

    /// The next call, which must be started at once.
    [[nodiscard]] call next();
    /// One that reads all of a key.
    [[nodiscard]] call read_all(std::size_t key);

  private:
    [[nodiscard]] std::size_t below(std::size_t bound) { return random_() % bound; }
    [[nodiscard]] bool percent(int chance) { return static_cast<int>(below(100)) < chance; }
    [[nodiscard]] std::string new_value();
    [[nodiscard]] words write_to(std::size_t key);
    [[nodiscard]] std::size_t key_beside(std::size_t key, bool any_slot);
    [[nodiscard]] command<value> command_for(const words& write) const;
    [[nodiscard]] std::size_t start(std::vector<words> commands, bool keeps_order, std::string note);
    [[nodiscard]] call single(std::size_t key);
    [[nodiscard]] call several(std::size_t key);
    [[nodiscard]] call together(std::size_t key, bool in_session);

    const workload_plan& plan_;
    recorder& recorder_;
    int client_;
    bool keeps_order_;
    std::mt19937_64 random_;
    std::size_t key_ = 0;  // of the last call
};

// Record the result of a call.
void note_end(recorder& into, const call& of, const result<value>& reply);
void note_end(recorder& into, const call& of, const pipeline_result& replies);
void note_end(recorder& into, const call& of, const result<pipeline_result>& replies);
void note_outcome(recorder& into, const call& of, const result<value>& answer);

}  // namespace valkeyxx::histories
