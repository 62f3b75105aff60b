// The interface that receives the result of a command. Internal.
#pragma once

#include <cstddef>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/detail/hinted_reply.hpp>
#include <valkeyxx/detail/own_text.hpp>
#include <valkeyxx/detail/text_reply.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::detail {

class spare_text;

template <class R>
inline constexpr bool is_text = std::is_same_v<R, std::string> || std::is_same_v<R, std::optional<std::string>>;

/// The client calls either deliver or fail, once, mostly while it holds its lock. After that it calls finish, without
/// the lock. Exceptions of user callbacks leave finish.
class receiver {
  public:
    virtual void deliver(reply_view reply) noexcept = 0;
    virtual void fail(error why) noexcept = 0;
    /// Instead of deliver, for a long bulk string: the result may take over its memory.
    virtual void deliver_text(std::string text) noexcept { deliver(text_reply{text}); }
    /// For execute_each: called before deliver, with the result of each node.
    virtual void deliver_part(const endpoint& /*node*/, reply_view /*reply*/) noexcept {}
    virtual void fail_part(const endpoint& /*node*/, error /*why*/) noexcept {}
    virtual void finish() {}
    /// Instead of deliver and finish, without the lock. False: misread() says why the reply could not be decoded, and
    /// fail and finish must follow. Requires decodes_unlocked().
    virtual bool complete(reply_view /*reply*/, spare_text& /*spare*/) { return false; }
    /// Begins to load the memory that complete() will need.
    virtual void prefetch() const noexcept {}
    /// Whether decoding runs no code of the user, which needs the lock.
    [[nodiscard]] bool decodes_unlocked() const noexcept { return decodes_unlocked_; }
    /// After deliver: the error if the reply could not be decoded, otherwise nullptr. The client then also calls fail,
    /// with the same error and the context that only the client knows.
    [[nodiscard]] const error* misread() const noexcept { return misread_; }

  protected:
    receiver() = default;
    explicit receiver(bool decodes_unlocked) noexcept : decodes_unlocked_{decodes_unlocked} {}
    ~receiver() = default;

    /// Stores the error of a decoded result, if there is one.
    template <class R>
    void note_misread(const result<R>& outcome) noexcept {
        if (!outcome) misread_ = &outcome.error();
    }

  private:
    const error* misread_ = nullptr;
    bool decodes_unlocked_ = false;
};

/// Decodes the reply into an `R`. If the decoder throws, returns an error.
template <class R>
result<R> decode_safely(reply_view reply, reply_hint hint = {}) noexcept {
    require_own_text<R>();
    VALKEYXX_TRY {
        return decode_with<R>(reply, hint);
    }
    VALKEYXX_CATCH(...) {
        return decoding_error();
    }
}

/// The same for a bulk string, which a result of a suitable type takes over.
template <class R>
result<R> decode_text(std::string text, [[maybe_unused]] reply_hint hint = {}) noexcept {
    if constexpr (is_text<R>) {
        return R{std::move(text)};
    } else if constexpr (std::is_same_v<R, value>) {
        VALKEYXX_TRY {
            return value::of_text(std::move(text));
        }
        VALKEYXX_CATCH(...) {
            return decoding_error();
        }
    } else {
        return decode_safely<R>(text_reply{text}, hint);
    }
}

/// Holds the decoded result of one command.
template <class R>
class result_receiver final : public receiver {
  public:
    explicit result_receiver(reply_hint hint) noexcept : hint_{hint} {}

    void deliver(reply_view reply) noexcept override { note_misread(out_.emplace(decode_safely<R>(reply, hint_))); }
    void deliver_text(std::string text) noexcept override {
        note_misread(out_.emplace(decode_text<R>(std::move(text), hint_)));
    }
    void fail(error why) noexcept override { out_.emplace(std::move(why)); }
    [[nodiscard]] result<R> take() { return *std::move(out_); }

  private:
    reply_hint hint_;
    std::optional<result<R>> out_;
};

/// Collects the results of execute_each.
template <class R, class NodeResult>
class part_collector : public receiver {
  public:
    explicit part_collector(reply_hint hint) noexcept : hint_{hint} {}

    void deliver(reply_view) noexcept override {}
    void fail(error why) noexcept override { why_.emplace(std::move(why)); }
    void deliver_part(const endpoint& node, reply_view reply) noexcept override {
        auto outcome = decode_safely<R>(reply, hint_);
        add(node, outcome ? std::move(outcome) : result<R>{after_reply(outcome.error())});
    }
    void fail_part(const endpoint& node, error why) noexcept override { add(node, std::move(why)); }

    result<std::vector<NodeResult>> take() {
        if (why_) return *std::move(why_);
        return std::move(parts_);
    }

  protected:
    ~part_collector() = default;

  private:
    void add(const endpoint& node, result<R> outcome) noexcept {
        VALKEYXX_TRY {
            parts_.push_back({node, std::move(outcome)});
        }
        VALKEYXX_CATCH(const std::bad_alloc&) {
            why_.emplace(error{{.code = errc::out_of_memory, .executed = executed::unknown}});
        }
    }

    reply_hint hint_;
    std::vector<NodeResult> parts_;
    std::optional<error> why_;
};

/// Memory for the client's state of a call, so that both need only one allocation. It should be the last member
/// of its receiver: when a reply arrives, the client prefetches the first bytes of the receiver.
struct call_storage {
    static constexpr std::size_t size = 416;
    alignas(std::max_align_t) std::byte bytes[size];
};

/// For receiver::complete(), with its own storage: calls prefetch() of the receiver that is completed next.
void prefetch_follower(const call_storage& of) noexcept;

}  // namespace valkeyxx::detail
