// A thread that blocks without a limit on a new key, and after a while adds elements to the key until the call ends.
// The call must end, and must not pass over an element unless it fails and says that it may have run.
#pragma once

#include <atomic>
#include <cstdint>
#include <future>
#include <memory>
#include <string>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/feed.hpp"
#include "chaos/risks.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"

namespace valkeyxx::chaos {

class waiter final : public user {
  public:
    enum class blocks_in : std::uint8_t { blpop, xread };  ///< BLPOP key 0; XREAD BLOCK 0 STREAMS key $

    struct plan {
        blocks_in command = blocks_in::blpop;
        face_kind kind = face_kind::waiting_cluster;  ///< of the client that blocks
        config settings = {};
    };

    /// @param feeder  the client that adds the elements
    waiter(std::string name, tally& counts, std::uint64_t seed, plan how, face& feeder, const risks& losses);

    /// The call of this moment gets its element at once. @return for has_ended()
    std::uint64_t hurry() { return hurried_ = begun_.load(); }
    [[nodiscard]] bool has_ended(std::uint64_t call) const { return ended_ >= call; }
    /// Of the current call's key.
    [[nodiscard]] std::size_t tag() const { return tag_; }
    [[nodiscard]] std::string description() const;

  private:
    using pending = std::future<result<value>>;

    bool round() override;
    bool block_and_feed();
    pending block();
    bool is_seen_blocking(const pending& call);
    void feed_until_end(pending& call);
    result<value> add(const std::string& element);
    void judge(reply_view reply, bool has_begun, bool lossy) const;
    [[noreturn]] void fail(const std::string& what) const;
    [[nodiscard]] std::string verb() const { return plan_.command == blocks_in::blpop ? "BLPOP 0" : "XREAD BLOCK 0"; }

    const std::string name_;
    tally& counts_;
    base::random random_;
    plan plan_;
    face& feeder_;
    const risks& losses_;
    std::unique_ptr<face> way_;

    std::atomic<std::uint64_t> begun_ = 0;  // these three are numbers of rounds
    std::atomic<std::uint64_t> ended_ = 0;
    std::atomic<std::uint64_t> hurried_ = 0;

    // Of the current round.
    std::atomic<std::size_t> tag_ = 0;
    std::string key_;
    feed fed_;
    std::string story_;
};

}  // namespace valkeyxx::chaos
