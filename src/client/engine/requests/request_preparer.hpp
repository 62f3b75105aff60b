// Finds out what a tracked request needs before it is routed: its options, a substitute, or a refusal.
// Requires the engine's lock. Functions that are not noexcept may throw std::bad_alloc: see engine::proceed().
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>

#include "client/connection/request.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class request_preparer {
  public:
    explicit request_preparer(engine& e) noexcept : engine_{e} {}

    /// Takes over what the command says about its own execution: command::within(), read(), repeatable(),
    /// confirmed_by(), apart(). Called before engine::submit(). False: the request has failed.
    [[nodiscard]] bool adopt(request& r, const detail::call_options& own) noexcept;
    /// The same with the memory of the caller that the command refers to.
    [[nodiscard]] bool adopt(request& r, const encoded_command& c) noexcept {
        r.set_memory(c.memory());
        return adopt(r, c.options());
    }
    /// The request has been admitted. False: it has ended, or waits in a feature.
    [[nodiscard]] bool prepare(request& r);
    /// A server has described its command, which the table does not know, so its facts have changed.
    void described(request& r) noexcept;
    /// For a request with subject::for_one_shard, once the server has turned out to be a node of a cluster. False: it
    /// has ended.
    [[nodiscard]] bool prepare_for_cluster(request& r);
    /// What prepare() adds to its deadline, since its command blocks.
    [[nodiscard]] std::chrono::milliseconds time_to_block(const request& r) const noexcept;
    /// What its attempt needs to know.
    [[nodiscard]] routing::subject subject_of(const request& r) const noexcept;

  private:
    // For requests that need more than routing by slot.
    [[nodiscard]] bool prepare_special(request& r);
    void prepare_blocking(request& r, std::span<const std::string_view> words);
    [[nodiscard]] std::chrono::milliseconds time_to_block(const request& r,
                                                          std::span<const std::string_view> words) const noexcept;
    void report_publishing(const request& r);
    [[nodiscard]] bool goes_by_channel(const request& r) const noexcept;
    // These return false if the request has failed.
    [[nodiscard]] bool accepts_options(request& r);
    [[nodiscard]] bool accepts_command(request& r);
    // Whether its connection reaches all nodes that it is for.
    [[nodiscard]] bool accepts_reach(request& r);
    [[nodiscard]] bool enter_session(request& r);
    // Answers a command for any number of keys that has none.
    void answer_without_keys(request& r);

    engine& engine_;
};

}  // namespace valkeyxx::clients
