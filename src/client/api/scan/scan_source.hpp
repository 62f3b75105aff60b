// Produces the commands of a scan round by round and collects its results, for synchronous and asynchronous clients.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "client/fanout/round.hpp"
#include "features/scan/element_scan.hpp"
#include "features/scan/key_scan.hpp"

#include <valkeyxx/detail/scan_run.hpp>

namespace valkeyxx::detail {

class scan_source {
  public:
    virtual ~scan_source() = default;

    [[nodiscard]] virtual bool finished() const noexcept = 0;
    /// Returns the next commands. Requires !finished().
    virtual features::scan_round next_round(std::shared_ptr<const shard_map> map) = 0;
    virtual void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept = 0;
    virtual void on_error(std::size_t request, error why) noexcept = 0;
    /// Passes the results of the round to the sink.
    virtual std::optional<error> end_round() = 0;
    /// The cursor before or after the results that the last round has passed to the sink.
    [[nodiscard]] virtual std::string cursor(bool before) const = 0;
    [[nodiscard]] virtual std::size_t slots_done() const noexcept = 0;
    [[nodiscard]] virtual std::size_t starts() const noexcept = 0;
};

/// The state of one scan, whose calls run round after round.
class scan_course {
  public:
    scan_course(scan_source_owner source, scan_sink& into) : source_{std::move(source)}, into_{into} {}

    /// Whether another round is needed, because there is no result yet.
    [[nodiscard]] bool must_ask() const noexcept { return into_.empty() && !failure_ && !source_->finished(); }
    [[nodiscard]] scan_source& source() noexcept { return *source_; }
    void round_over() { failure_ = source_->end_round(); }
    /// Requires !must_ask(). True: the sink has results. False: the scan has ended. If a round ended with an error, its
    /// results come first, and the error is returned once.
    [[nodiscard]] result<bool> outcome() {
        if (!into_.empty()) return true;
        if (failure_) return *std::exchange(failure_, std::nullopt);
        return false;
    }

    /// The caller has cancelled. The next call returns the results and continues.
    [[nodiscard]] error cancelled() {
        failure_.reset();
        return error{errc::cancelled, "the scan was cancelled"};
    }

    [[nodiscard]] std::string cursor() const { return source_->cursor(!into_.empty()); }
    [[nodiscard]] bool finished() const noexcept { return source_->finished(); }
    [[nodiscard]] std::size_t slots_done() const noexcept { return source_->slots_done(); }
    [[nodiscard]] std::size_t starts() const noexcept { return source_->starts(); }

  private:
    scan_source_owner source_;
    scan_sink& into_;
    std::optional<error> failure_;
};

/// Both throw `exception` with `invalid_argument`.
scan_source_owner source_of(const key_scan_options& options, clients::engine& on, scan_sink& into);
scan_source_owner source_of(const member_scan_plan& plan, clients::engine& on, scan_sink& into);

}  // namespace valkeyxx::detail
