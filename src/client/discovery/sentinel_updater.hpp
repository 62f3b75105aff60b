// Keeps the primary of a Sentinel service current: asks the sentinels, and listens to their announcements.
//
// topology::sentinel_discovery decides which sentinel is right; this class performs the decisions. Sentinels are asked
// when something suggests a change, when they announce one, at regular intervals, and before the first command after a
// pause. With RESP3, announcements arrive on the same connections. These may be shared with other clients: see
// sentinel_channel.
#pragma once

#include <memory>
#include <new>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "client/connection/timer_queue.hpp"
#include "client/discovery/node_watching_updater.hpp"
#include "client/discovery/sentinel_channel.hpp"
#include "client/discovery/write_hold.hpp"
#include "topology/news_pace.hpp"
#include "topology/outage_pace.hpp"
#include "topology/sentinel_discovery.hpp"

namespace valkeyxx::clients {

class sentinel_updater final : public node_watching_updater, private timed, private sentinel_listener {
  public:
    explicit sentinel_updater(engine& e);
    ~sentinel_updater() override;

    void want(io::time_point now, routing::node_id informed) override;
    void demand(io::time_point now) override;
    [[nodiscard]] bool refreshes(bool /*demanded*/) const noexcept override { return true; }
    void need(io::time_point since, io::time_point now) override;
    void resumed(io::time_point now) noexcept override;
    [[nodiscard]] bool busy() const noexcept override { return discovery_.running(); }
    void stop() noexcept override;
    void hint(io::time_point now) override;
    [[nodiscard]] bool asks(routing::node_id node) const noexcept override;
    [[nodiscard]] bool linked(routing::node_id replica) const override;
    [[nodiscard]] std::optional<error> objection_to(routing::node_id node, std::string_view run_id) override;
    void gone(routing::node_id node) override;
    void heard(routing::node_id from, reply_view push) override;
    [[nodiscard]] topology::left_out_nodes left_out() const override { return discovery_.left_out(); }
    [[nodiscard]] std::string problem() const override;

  private:
    // Limits how long commands wait if sentinels do not answer.
    struct hold_limit final : timed {
        explicit hold_limit(sentinel_updater& k) noexcept : updater{k} {}
        void on_due(io::time_point /*now*/) noexcept override { updater.end_hold(); }
        sentinel_updater& updater;
    };

    // Connections are closed by a timer, since a round may end while a reply on one of them is being read.
    struct name_check final : timed {
        explicit name_check(sentinel_updater& k) noexcept : updater{k} {}
        void on_due(io::time_point /*now*/) noexcept override {
            updater.carry_out([&] { updater.leave_other_servers(); });
        }
        sentinel_updater& updater;
    };

    // Runs one step of a round. If there is no memory for it, another round starts soon.
    template <class Step>
    void carry_out(Step step) noexcept {
        try {
            step();
        } catch (const std::bad_alloc&) {
            lost_answer();
        }
    }
    void lost_answer() noexcept override;
    void ask_about_news(io::time_point now);
    void ask_again(io::time_point at, io::time_point now);
    void start(io::time_point now);
    void advance(io::time_point now);
    void verify(const endpoint& candidate, io::time_point now);
    void adopt();
    void give_up(io::time_point now);
    void finish(io::time_point now);
    void role_answered(const endpoint& of, std::uint64_t number, const result<reply_view>& answer);
    void role_told(const endpoint& of, topology::sentinel_discovery::role is, const std::string& why);
    void ask(const endpoint& sentinel, io::time_point now);
    void told(sentinel_answer answer) override;
    void announced(const topology::sentinel_event& event) override;
    void deaf() override;
    void forget_unlisted();
    [[nodiscard]] bool knows_primary_by_name() const;
    void leave_other_servers();
    void expect_switch(const endpoint& told_by, io::time_point now);
    void hold(std::uint64_t round, io::time_point until);
    void end_hold();
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    topology::sentinel_discovery discovery_;
    std::unique_ptr<sentinel_channel> channel_;
    // The nodes whose answer to ROLE is awaited, each with the number of its query.
    std::unordered_map<endpoint, std::uint64_t> verifying_;
    std::uint64_t verifications_ = 0;
    std::set<routing::node_id> cut_off_;  // replicas whose link to the primary is down, according to the sentinels
    std::uint64_t round_ = 0;
    std::uint64_t first_recent_round_ = 0;  // answers to earlier ones may have waited through a pause
    topology::news_pace pace_;
    write_hold writes_{engine_};
    io::time_point last_start_{};
    io::time_point earliest_{};  // start of the next round, unless there is a stronger reason than want()
    topology::outage_clock doubts_;
    io::time_point calm_until_{};  // want() waits until then in a long outage
    io::time_point due_ = io::time_point::max();
    name_check name_check_{*this};
    hold_limit limit_{*this};
    std::uint64_t held_until_ = 0;      // the number of the round until whose end the commands for the primary wait
    std::vector<endpoint> announcers_;  // the sentinels that have caused it
    std::optional<error> refusal_;      // by a sentinel, in this round
    io::time_point gave_up_at_{};       // when a round has found no primary
    int failures_ = 0;                  // consecutive rounds that found no primary
    bool begins_again_ = false;         // the current round was cancelled
    bool unadopted_ = false;            // the last result is not in use yet
    bool unanswered_ = false;           // no sentinel that knows the service has answered in the last round
    bool has_silent_ = false;           // a sentinel could not be reached in this round
    bool stopped_ = false;
};

}  // namespace valkeyxx::clients
