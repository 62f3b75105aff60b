#include "client/api/scan/scan_source.hpp"

#include <mutex>
#include <new>
#include <string_view>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "routing/layout_rule.hpp"

#include <valkeyxx/commands/generic.hpp>

namespace valkeyxx::detail {
namespace {

void check(bool good, const char* why) {
    if (!good) throw exception{error{errc::invalid_argument, why}};
}

bool is_start(std::string_view cursor) noexcept {
    return cursor.empty() || cursor == "0";
}

class keys_source final : public scan_source {
  public:
    keys_source(features::scan_settings settings, features::scan_progress from, std::uint32_t filter, scan_sink& into)
        : scan_{std::move(settings), std::move(from)}, filter_{filter}, into_{into} {}

    [[nodiscard]] bool finished() const noexcept override { return scan_.finished(); }
    features::scan_round next_round(std::shared_ptr<const shard_map> map) override {
        before_ = scan_.progress();
        return scan_.next_round(std::move(map));
    }
    void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept override {
        try {
            scan_.on_reply(request, reply, from.connection);
        } catch (const std::bad_alloc&) {
            scan_.on_error(request, base::no_memory(executed::yes));
        }
    }
    void on_error(std::size_t request, error why) noexcept override { scan_.on_error(request, std::move(why)); }
    std::optional<error> end_round() override {
        auto failure = scan_.end_round();
        if (auto keys = scan_.take_keys(); !keys.empty()) into_.take(std::move(keys));
        return failure;
    }
    [[nodiscard]] std::string cursor(bool before) const override {
        if (!before && finished()) return "0";
        return to_cursor(before ? before_ : scan_.progress(), filter_);
    }
    [[nodiscard]] std::size_t slots_done() const noexcept override { return scan_.slots_done(); }
    [[nodiscard]] std::size_t starts() const noexcept override { return scan_.starts(); }

  private:
    features::key_scan scan_;
    features::scan_progress before_;
    std::uint32_t filter_;
    scan_sink& into_;
};

class members_source final : public scan_source {
  public:
    members_source(features::element_settings settings, scan_sink& into)
        : scan_{std::move(settings), [&into](reply_view items) { return into.take(items); }} {}

    [[nodiscard]] bool finished() const noexcept override { return scan_.finished(); }
    features::scan_round next_round(std::shared_ptr<const shard_map> /*map*/) override {
        features::scan_round round;
        std::optional<features::scan_node> node;
        if (auto at = scan_.node()) node = features::scan_node{*std::move(at), false};
        round.requests.push_back({std::move(node), 0, scan_.question(), scan_.from_replicas(), scan_.looks()});
        return round;
    }
    void on_reply(std::size_t /*request*/, reply_view reply, features::scan_origin from) noexcept override {
        try {
            failure_ = scan_.on_reply(reply, from.node, from.connection);
        } catch (const std::bad_alloc&) {
            failure_ = base::no_memory(executed::yes);
        }
    }
    void on_error(std::size_t /*request*/, error why) noexcept override { failure_ = scan_.on_error(why); }
    std::optional<error> end_round() override { return std::exchange(failure_, std::nullopt); }
    [[nodiscard]] std::string cursor(bool /*before*/) const override { return {}; }
    [[nodiscard]] std::size_t slots_done() const noexcept override { return 0; }
    [[nodiscard]] std::size_t starts() const noexcept override { return 0; }

  private:
    features::element_scan scan_;
    std::optional<error> failure_;
};

// An error: the cursor is of another scan.
result<scan_source_owner> keys_of(const key_scan_options& options, const config& settings, bool one_server,
                                  scan_sink& into) {
    const auto filter = features::filter_mark(options.match, options.type, one_server, settings.database);
    features::scan_progress from;
    if (!is_start(options.cursor)) {
        auto read = features::read_cursor(options.cursor, filter);
        if (!read) return read.error();
        from = *std::move(read);
        if (features::unnamed_processes::repeats_in_vain(from)) {
            return error{errc::invalid_argument,
                         "the cursor cannot be continued, since the server does not tell its run_id: give the user the "
                         "right +info, or scan from the cursor 0 to the end with one scan"};
        }
    }
    return scan_source_owner{new keys_source{{.match = std::string{options.match},
                                              .type = std::string{options.type},
                                              .count = options.count,
                                              .parallel = options.parallel,
                                              .unique = options.unique,
                                              .clusterscan = options.clusterscan,
                                              .one_server = one_server,
                                              .from_replicas = options.from_replicas,
                                              .patience = settings.command_timeout},
                                             std::move(from),
                                             filter,
                                             into}};
}

// A scan of keys by a client whose server may turn out to be a node of a cluster. It then scans that cluster instead.
class either_source final : public scan_source {
  public:
    either_source(const key_scan_options& options, clients::engine& on, bool has_met_server, scan_sink& into)
        : engine_{on},
          of_cluster_{keys_of(options, on.settings(), false, into)},
          of_server_{keys_of(options, on.settings(), true, into)},
          cursor_{is_start(options.cursor) ? std::string_view{} : std::string_view{options.cursor}},
          is_unique_{options.unique} {
        if (!of_server_ && (has_met_server || !of_cluster_)) throw exception{of_server_.error()};
        if (of_server_ && on.published_layout() == layout::one_server) scan_ = of_server_->get();
    }

    [[nodiscard]] bool finished() const noexcept override { return scan_ != nullptr && scan_->finished(); }
    features::scan_round next_round(std::shared_ptr<const shard_map> map) override {
        if (scan_ != nullptr && !is_outdated()) return scan_->next_round(std::move(map));
        // The client answers a command without keys itself, as soon as commands may start. A cursor of a cluster needs
        // the handshake.
        const bool needs_handshake = engine_.published_layout() == layout::one_server;
        features::scan_round round;
        round.requests.push_back({.command = needs_handshake ? raw("ECHO", "").encoded()
                                                             : commands::exists(std::vector<std::string>{}).encoded()});
        is_waiting_ = true;
        return round;
    }
    void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept override {
        if (!is_waiting_) scan_->on_reply(request, reply, from);
    }
    void on_error(std::size_t request, error why) noexcept override {
        if (!is_waiting_) return scan_->on_error(request, std::move(why));
        if (why != errc::server_error) failure_ = why.with("SCAN", {}, 0, executed::no);
    }
    std::optional<error> end_round() override {
        if (!std::exchange(is_waiting_, false) && !is_outdated()) {
            has_begun_ = true;
            return scan_->end_round();
        }
        if (failure_) return std::exchange(failure_, std::nullopt);
        if (is_unique_ && has_begun_)
            return error{errc::invalid_argument, std::string{routing::server_is_in_cluster} + ": begin a new scan"};
        auto& chosen = engine_.published_layout() == layout::cluster ? of_cluster_ : of_server_;
        if (!chosen) return chosen.error();
        scan_ = chosen->get();
        return std::nullopt;
    }
    [[nodiscard]] std::string cursor(bool before) const override {
        return scan_ != nullptr ? scan_->cursor(before) : cursor_;
    }
    [[nodiscard]] std::size_t slots_done() const noexcept override {
        return scan_ != nullptr ? scan_->slots_done() : 0;
    }
    [[nodiscard]] std::size_t starts() const noexcept override { return scan_ != nullptr ? scan_->starts() : 0; }

  private:
    [[nodiscard]] bool is_outdated() const noexcept {
        return of_server_ && scan_ == of_server_->get() && engine_.published_layout() == layout::cluster;
    }

    clients::engine& engine_;
    result<scan_source_owner> of_cluster_;
    result<scan_source_owner> of_server_;
    scan_source* scan_ = nullptr;  // one of the two
    std::string cursor_;
    std::optional<error> failure_;
    bool is_unique_;
    bool is_waiting_ = false;  // this round only waits for the layout
    bool has_begun_ = false;   // keys may have been returned
};

}  // namespace

scan_source_owner source_of(const key_scan_options& options, clients::engine& on, scan_sink& into) {
    check(options.count >= 1, "the count of a scan must be at least 1");
    check(options.parallel >= 1, "a scan must use at least 1 node at a time");
    std::unique_lock lock{on.mutex()};
    const bool is_open = on.is_undecided() || on.may_become_cluster();
    const bool has_met_server = on.may_become_cluster() && on.counters().connects != 0;
    const bool one_shard = on.one_shard();
    lock.unlock();
    if (is_open) return scan_source_owner{new either_source{options, on, has_met_server, into}};
    return keys_of(options, on.settings(), one_shard, into).value();
}

scan_source_owner source_of(const member_scan_plan& plan, clients::engine& /*on*/, scan_sink& into) {
    check(plan.options.count >= 1, "the count of a scan must be at least 1");
    return scan_source_owner{new members_source{{.command = plan.command,
                                                 .key = std::string{plan.key},
                                                 .match = std::string{plan.options.match},
                                                 .count = plan.options.count,
                                                 .from_replicas = plan.options.from_replicas,
                                                 .no_values = plan.no_values},
                                                into}};
}

void scan_source_deleter::operator()(scan_source* s) const noexcept {
    delete s;
}

}  // namespace valkeyxx::detail
