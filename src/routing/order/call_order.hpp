// Keeps calls in their order while they are refused, redirected and repeated. Its user tells it what happens to each
// call, and asks it before one is sent. docs/internals/architecture.md explains the rules.
//
// A call that cannot go on waits for one other call, and is woken only when that one changes. So an event costs no more
// with thousands of open calls than with ten, apart from a logarithm. Only enrol() allocates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "routing/order/order_rules.hpp"
#include "routing/order/sequences.hpp"
#include "routing/order/standing.hpp"

namespace valkeyxx::routing {

class call_order {
    using auto_unlink = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;
    using no_size = boost::intrusive::constant_time_size<false>;
    struct follower_tag;
    struct woken_tag;
    using follower_hook = boost::intrusive::list_base_hook<boost::intrusive::tag<follower_tag>, auto_unlink>;
    using woken_hook = boost::intrusive::set_base_hook<boost::intrusive::tag<woken_tag>, auto_unlink>;

  public:
    class call;

  private:
    using followers = boost::intrusive::list<call, boost::intrusive::base_hook<follower_hook>, no_size>;

  public:
    /// Must leave() before it is destroyed.
    class call : public sequences::member, public follower_hook, public woken_hook {
      public:
        /// Whether later calls may still be on their way, although it is not.
        [[nodiscard]] bool has_returned() const noexcept { return now().stage >= call_stage::returned; }
        [[nodiscard]] bool is_overtaken() const noexcept { return now().is(call_trait::overtaken); }
        /// Whether judge() has to be called before it goes on.
        [[nodiscard]] bool awaits_verdict() const noexcept { return has_returned() || is_overtaken(); }

      private:
        friend class call_order;
        followers followers_;
        bool was_spared_ = false;  // see returned()
    };

    /// Enters the call into the sequences that it claims, and takes it out of all others. A new call is `waiting`; any
    /// other keeps its stage. If this throws std::bad_alloc, the call is in no sequence.
    /// @param claims  empty: it has no order, but can be woken
    void enrol(call& c, std::uint64_t number, std::span<const claim> claims, base::flag_set<call_trait> traits);
    /// It has its result.
    void leave(call& c) noexcept;

    // --- before a call is sent ---

    /// True: it counts as sent. False: it waits, and will be woken. Requires !awaits_verdict().
    [[nodiscard]] bool may_send(call& c, const intent& next) noexcept;
    /// It waits for something that is no call.
    void waits(call& c) noexcept;
    /// @param stage  `sent`, `confirming` or `queued`
    void is_at(call& c, call_stage stage, way_to_node way) noexcept;

    // --- after it was sent ---

    /// It will be sent again. @param may_have_run  an earlier attempt
    void returned(call& c, comeback why, bool may_have_run) noexcept;
    /// The call may have run, and is a write or cannot run again. See routing::overtakes().
    void may_have_run(const call& c, bool is_repeated = false) noexcept;
    /// Whether an earlier call that the read has to follow will be sent again.
    [[nodiscard]] bool is_early(const call& read) const noexcept;
    /// A read has its reply. True: it has run too early, and awaits_verdict().
    [[nodiscard]] bool has_run_early(call& read) noexcept;
    void set_overtaken(call& c) noexcept;
    /// An overtaken call goes on, but its next attempt only looks for its record. So may_have_run() leaves it alone.
    void limit_to_record(call& c) noexcept;
    [[nodiscard]] bool has_returned_calls() const noexcept { return returned_ != 0; }

    enum class verdict : std::uint8_t {
        open,         ///< later calls are still on their way; it will be woken
        goes_on,      ///< it may be sent again
        overtaken,    ///< it must not run any more
        first_reply,  ///< the early reply to the read is right
        in_doubt,     ///< that reply may lack an earlier write, and a second one may contain a later write
    };
    /// Requires awaits_verdict().
    [[nodiscard]] verdict judge(call& c) noexcept;

    // --- calls that may be able to go on ---

    void wake(call& c) noexcept;
    [[nodiscard]] bool has_woken() const noexcept { return !woken_.empty(); }
    /// The one with the lowest number. Requires has_woken().
    [[nodiscard]] call& take_woken() noexcept;

  private:
    struct by_number {
        bool operator()(const call& a, const call& b) const noexcept { return a.number() < b.number(); }
    };

    void change(call& c, const standing& next) noexcept;
    void wake_followers(call& c) noexcept;
    static void follow(call& c, sequences::member& other) noexcept;
    [[nodiscard]] verdict judge_overtaken_read(call& read) noexcept;

    sequences sequences_;
    boost::intrusive::multiset<call, boost::intrusive::base_hook<woken_hook>, boost::intrusive::compare<by_number>,
                               no_size>
        woken_;
    std::size_t returned_ = 0;
};

}  // namespace valkeyxx::routing
