#include "client/api/lanes/split_call.hpp"

#include <mutex>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/pipeline/batch.hpp"
#include "io/context.hpp"

namespace valkeyxx::clients {

// What one lane does.
class split_call::part final : public detail::batch::owner, public completion {
  public:
    part(split_call& of, std::shared_ptr<engine> in, const pipeline& commands)
        : of_{of}, engine_{std::move(in)}, commands_{commands} {
        detail::batch::of(result_).make_room(commands, result_);
    }

    void start() noexcept {
        const engine::call_scope locked{*engine_};
        detail::batch::of(result_).start(*engine_, commands_, engine_->default_deadline(), *this, false);
    }
    [[nodiscard]] io::context& loop() const noexcept { return engine_->loop(); }
    [[nodiscard]] const pipeline_result& result() const noexcept { return result_; }

    /// In the event loop of the lane.
    void cancel() noexcept {
        const engine::turn turn{*engine_};
        if (!over_) detail::batch::of(result_).cancel();
    }

    void batch_done() noexcept override {
        over_ = true;
        engine_->defer(*this);
    }
    void run() override { of_.part_over(); }

  private:
    split_call& of_;
    std::shared_ptr<engine> engine_;
    const pipeline& commands_;
    pipeline_result result_;
    bool over_ = false;  // guarded by the engine's lock
};

split_call::split_call(lanes all, detail::pipeline_split commands, detail::receiver& r, detail::result_writer into)
    : commands_{std::move(commands)}, receiver_{r}, into_{into}, single_{false}, first_{all.front()} {
    add_parts(all);
}

split_call::split_call(lanes all, detail::pipeline_split commands, detail::receiver& r)
    : commands_{std::move(commands)},
      receiver_{r},
      into_{own_result_, commands_.size()},
      single_{true},
      first_{all.front()} {
    add_parts(all);
}

split_call::~split_call() = default;

void split_call::add_parts(lanes all) {
    results_.resize(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const pipeline& commands = commands_.of_lane()[i];
        if (commands.empty()) continue;
        parts_.push_back(std::make_unique<part>(*this, all[i], commands));
        results_[i] = &parts_.back()->result();
    }
    open_.store(parts_.size());
}

void split_call::start(detail::cancel_ticket* ticket) noexcept {
    // The call can end before the last part has returned from its start.
    const auto keep = self_ = shared_from_this();
    if (ticket != nullptr) {
        const std::lock_guard lock{first_->mutex()};
        has_ticket_ = true;
        begins(*first_, *ticket);
    }
    for (const auto& p : parts_) p->start();
}

// Requires the first lane's lock, under which those of the others must not be taken. Whether a write has begun is not
// known for all lanes at one moment. So a cancellation that must not interrupt one ends reads only.
void split_call::cancel(bool only_unnoticed) noexcept {
    if (first_->closed()) return;  // all parts end, and the event loops may be gone
    if (only_unnoticed && !commands_.only_reads()) return;
    for (const auto& p : parts_) {
        io::post_made(p->loop(), [&] { return [keep = shared_from_this(), one = p.get()] { one->cancel(); }; });
    }
}

void split_call::part_over() {
    if (open_.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
    if (has_ticket_) {
        const std::lock_guard lock{first_->mutex()};
        ends();
    }
    const auto keep = std::move(self_);
    deliver();
    receiver_.finish();
}

void split_call::deliver() noexcept {
    commands_.join(results_, into_);
    if (!single_) return;
    if (own_result_.failed(0)) {
        receiver_.fail(own_result_.failure(0));
        return;
    }
    receiver_.deliver(own_result_.reply(0));
    const error* const why = receiver_.misread();
    if (why == nullptr) return;
    try {
        receiver_.fail(why->with(commands_.name(), {}, 0, executed::yes));
    } catch (const std::bad_alloc&) {
        receiver_.fail(base::no_memory(executed::yes));
    }
}

}  // namespace valkeyxx::clients
