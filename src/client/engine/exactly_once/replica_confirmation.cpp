#include "client/engine/exactly_once/replica_confirmation.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "features/exactly_once/once_script.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

class replica_confirmation::step final : public request {
  public:
    step(replica_confirmation& of, const request& like)
        : request{of.engine_, true}, of_{of}, for_group_{like.wants(demand::for_group)} {
        set_command(like.bytes(), like.facts());
        set_deadline(like.deadline());
        follow_up(like.number());
    }

    void send() noexcept {
        prepare(of_.engine_);
        if (for_group_) route.demands.add(demand::for_group);
        run_on(of_.wait_);
        of_.engine_.submit(*this);
    }
    features::once_dialogue* dialogue() noexcept override { return &of_.owner_.dialogue(); }
    void on_write(routing::node_id where, int protocol) noexcept override {
        of_.owner_.prepare(*this, where, protocol);
    }
    void on_reply(reply_view reply) noexcept override { of_.repeated(reply); }
    void on_error(error why) noexcept override { of_.repeated(std::move(why)); }

  private:
    replica_confirmation& of_;
    bool for_group_;
};

class replica_confirmation::delay final : public pause {
  public:
    explicit delay(replica_confirmation& of) noexcept : of_{of} {}

  private:
    void passed() noexcept override {
        if (!of_.engine_.closed()) {
            of_.start();
            return;
        }
        const error why = of_.engine_.end_reason();
        of_.end(&why);
    }

    replica_confirmation& of_;
};

replica_confirmation::replica_confirmation(engine& e, const request& like, int replicas, owner& who)
    : engine_{e},
      owner_{who},
      replicas_{replicas},
      wait_{e, *this, replicas, true},
      repeat_{std::make_unique<step>(*this, like)},
      delay_{std::make_unique<delay>(*this)} {}

replica_confirmation::~replica_confirmation() = default;

void replica_confirmation::start() noexcept {
    repeat_->send();
}

// Meanwhile, others may use the connection: this request may be waiting for one of them.
void replica_confirmation::start_later() noexcept {
    wait_.reset();
    engine_.turns().start_pause(*delay_, io::clock::now() + engine_.settings().max_retry_delay);
}

void replica_confirmation::give_up(giving_up why) noexcept {
    if (delay_->is_linked()) {
        turn_runner::cancel(*delay_);
        const error refused = base::brief_error(why == giving_up::cancelled ? errc::cancelled : errc::timed_out,
                                                "the primary has not accepted it again, so no replica can confirm it");
        end(&refused);
        return;
    }
    if (repeat_->where() != request::place::nowhere) {
        engine_.give_up(*repeat_, why);
    } else {
        wait_.give_up(why);
    }
}

void replica_confirmation::postpone(io::time_point deadline) noexcept {
    repeat_->postpone(deadline);
    wait_.postpone(deadline);
}

void replica_confirmation::repeated(const result<reply_view>& answer) noexcept {
    if (!answer) {
        if (features::is_order_error(answer.error().text())) {  // a failover has lost the one before it, too
            start_later();
        } else {
            end(&answer.error());
        }
        return;
    }
    try {
        if (features::has_not_renewed(*answer) || features::status_of(*answer) == features::once_status::refused) {
            start_later();
            return;
        }
        owner_.repeated(*answer, repeat_->answered_by());
    } catch (const std::bad_alloc&) {
        const error why = base::no_memory(executed::yes);
        end(&why);
        return;
    }
    wait_.all_written();
}

void replica_confirmation::replicas_counted() noexcept {
    const auto why = wait_.failure(routing::no_node, replicas_);
    // The connection was lost, or the server is a replica now. Another connection does not know of the write.
    if (why && wait_.may_succeed_again()) {
        wait_.reset();
        start();
    } else {
        end(why ? &*why : nullptr);
    }
}

void replica_confirmation::end(const error* why) noexcept {
    wait_.reset();
    owner_.confirmed(why);
}

}  // namespace valkeyxx::clients
