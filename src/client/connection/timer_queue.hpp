// Timers, ordered by time. Nothing is allocated: the objects that wait contain the list hooks.
#pragma once

#include <algorithm>
#include <chrono>
#include <iterator>
#include <new>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "io/clock.hpp"

namespace valkeyxx::clients {

class timer_queue;

/// Something that becomes due once. Its destructor removes it from the queue.
class timed {
  public:
    [[nodiscard]] io::time_point due() const noexcept { return due_; }
    [[nodiscard]] bool scheduled() const noexcept { return in_line_.is_linked() || in_tree_.is_linked(); }
    /// Called under the engine's lock when the time has come. The object has left the queue. If this throws
    /// std::bad_alloc, it is called again after `a_moment`.
    virtual void on_due(io::time_point now) = 0;

    friend bool operator<(const timed& a, const timed& b) noexcept { return a.due_ < b.due_; }

  protected:
    // The hook leaves one bit of this pointer, its colour, uninitialized. Valgrind would report each test of it.
    timed() noexcept { in_tree_.parent_ = nullptr; }
    timed(const timed&) = delete;
    timed& operator=(const timed&) = delete;
    virtual ~timed() = default;

  private:
    friend class timer_queue;
    using leaves_by_itself = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;

    boost::intrusive::list_member_hook<leaves_by_itself> in_line_;
    boost::intrusive::set_member_hook<leaves_by_itself, boost::intrusive::optimize_size<true>> in_tree_;
    io::time_point due_{};
};

/// Nearly all timers are deadlines: each is later than those before it, and is removed before it is due. These are in a
/// list, where both operations take a few instructions. Timers that do not fit into that order are in a tree.
/// Timers of the same time run in the order of adding, unless later ones were added in between.
class timer_queue {
    using line =
        boost::intrusive::list<timed, boost::intrusive::constant_time_size<false>,
                               boost::intrusive::member_hook<timed, decltype(timed::in_line_), &timed::in_line_>>;
    using tree =
        boost::intrusive::multiset<timed, boost::intrusive::constant_time_size<false>,
                                   boost::intrusive::member_hook<timed, decltype(timed::in_tree_), &timed::in_tree_>>;

    template <class Line, class Tree>
    static auto& soonest(Line& line, Tree& tree) noexcept {
        const bool from_line = tree.empty() || (!line.empty() && line.front() < *tree.begin());
        return from_line ? line.front() : *tree.begin();
    }

  public:
    void add(timed& t, io::time_point due) noexcept {
        remove(t);
        t.due_ = due;
        bound_ = std::min(bound_, due);
        if (fits_in_line(due)) [[likely]] {
            line_.push_back(t);
        } else {
            add_early(t);
        }
    }
    static void remove(timed& t) noexcept {
        if (t.in_line_.is_linked()) {
            t.in_line_.unlink();
        } else if (t.in_tree_.is_linked()) {
            t.in_tree_.unlink();
        }
    }

    [[nodiscard]] bool empty() const noexcept { return line_.empty() && tree_.empty(); }
    /// When the next one is due; requires !empty().
    [[nodiscard]] io::time_point earliest() const noexcept { return soonest(line_, tree_).due_; }

    /// Nothing is due before this time. Fast, but too early if the next timer was removed.
    [[nodiscard]] io::time_point bound() const noexcept { return bound_; }
    /// The same, but exact; max() if the queue is empty.
    io::time_point find_bound() noexcept { return bound_ = empty() ? io::time_point::max() : earliest(); }

    /// Removes each timer that is due by `now`, and calls its on_due().
    void run(io::time_point now) noexcept {
        while (!empty() && earliest() <= now) {
            timed& t = soonest(line_, tree_);
            remove(t);
            try {
                t.on_due(now);
            } catch (const std::bad_alloc&) {
                add(t, now + a_moment);
            }
        }
        find_bound();
    }

    /// The delay before on_due() is called again after std::bad_alloc.
    static constexpr std::chrono::milliseconds a_moment{10};

  private:
    [[nodiscard]] bool fits_in_line(io::time_point due) const noexcept {
        return line_.empty() || due >= line_.back().due_;
    }
    // For a timer that is due before the last one in the list. That one may be far in the future, like the next refresh
    // of the topology, and would force all deadlines into the tree until then. So it moves there itself, together with
    // those of the same time, which keep their order.
    [[gnu::noinline]] void add_early(timed& t) noexcept {
        auto latest = std::prev(line_.end());
        while (latest != line_.begin() && std::prev(latest)->due_ == latest->due_) --latest;
        line_.erase_and_dispose(latest, line_.end(), [this](timed* moved) { tree_.insert(*moved); });
        if (fits_in_line(t.due_)) {
            line_.push_back(t);
        } else {
            tree_.insert(t);
        }
    }

    line line_;  // ordered by time
    tree tree_;
    io::time_point bound_ = io::time_point::max();
};

}  // namespace valkeyxx::clients
