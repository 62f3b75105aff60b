// Callers' transactions: some commands for one slot between MULTI and EXEC.
#include "checks.hpp"
#include "client/engine/transaction.hpp"
#include "routing/exactly_once/once_request.hpp"
#include "workload.hpp"

#include <valkeyxx/transaction.hpp>

namespace valkeyxx::simulation {

// One transaction, as the asynchronous face starts it.
class workload::transaction_call final : public clients::request, public clients::completion {
  public:
    transaction_call(workload& w, std::uint32_t caller) : request{*w.engine_, false}, workload_{w}, caller_{caller} {}

    transaction& commands() noexcept { return commands_; }
    void start(command_number first, time_point deadline) {
        first_ = first;
        set_deadline(deadline);
        if (detail::transaction_access::prepare(commands_, *this, *workload_.engine_)) {
            workload_.engine_->submit(*this);
        }
    }

    void on_reply(reply_view reply) noexcept override {
        const auto done = detail::read_transaction(commands_, reply);
        for (std::size_t i = 0; i < commands_.size(); ++i) {
            const auto n = static_cast<command_number>(first_ + i);
            if (!done) {
                check_error(workload_.world_, n, done.error(), workload_.closed());
            } else if (done->failed(i)) {
                check_error(workload_.world_, n, done->failure(i), workload_.closed());
            } else {
                check_reply(workload_.world_, n, done->reply(i));
            }
        }
        workload_.engine_->defer(*this);
    }
    void on_error(error why) noexcept override {
        for (std::size_t i = 0; i < commands_.size(); ++i) {
            check_error(workload_.world_, static_cast<command_number>(first_ + i), why, workload_.closed());
        }
        workload_.engine_->defer(*this);
    }
    void run() noexcept override {
        workload& w = workload_;
        const std::uint32_t caller = caller_;
        delete this;
        w.ended(caller, {});
    }

  private:
    workload& workload_;
    std::uint32_t caller_;
    command_number first_ = 0;
    transaction commands_;
};

void workload::start_transaction(std::uint32_t caller) {
    const auto& keys = world_.keys.keys();
    const std::uint16_t slot = keys[world_.random.below(keys.size())].slot;
    std::vector<std::size_t> choice;
    for (std::size_t k = 0; k < keys.size(); ++k) {
        if (keys[k].slot == slot) choice.push_back(k);
    }
    const std::size_t size = std::min(left_, world_.random.between<std::size_t>(1, 5));
    left_ -= size;
    auto* t = new transaction_call{*this, caller};
    const auto first = static_cast<command_number>(world_.commands.all().size() + 1);
    bool has_script = false;
    for (std::size_t i = 0; i < size; ++i) {
        const encoded_command each = make(caller, world_.random.one_of(choice), 0, touch::together);
        has_script = has_script || routing::has_program(each.facts());
        t->commands().add(command<value>{each});
        world_.commands.of(static_cast<command_number>(first + i)).transaction = first;
    }
    for (std::size_t i = 0; has_script && i < size; ++i) {
        world_.commands.of(static_cast<command_number>(first + i)).exactly_once = false;  // no script can run it
    }
    world_.log([&] { return "transaction of " + std::to_string(size) + " from " + world_.commands.describe(first); });
    ++under_way_;
    const std::unique_lock lock{engine_->mutex()};
    t->start(first, world_.commands.of(first).deadline);
    send_soon();
}

}  // namespace valkeyxx::simulation
