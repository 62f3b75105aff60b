// The calls of the client under test, in the place of those in src/client/api.
#include "driven_client.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "checks.hpp"
#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "client/engine/requests/async_request.hpp"
#include "client/engine/requests/transaction.hpp"
#include "client/pipeline/batch.hpp"
#include "config/checked.hpp"
#include "watcher.hpp"

namespace valkeyxx::simulation {

struct driven_client::stream {
    clients::caller caller;
};

// What all kinds of calls share. A call deletes itself when its completion runs.
class driven_client::call {
  public:
    call(driven_client& of, command_number first, std::size_t size, call_options how)
        : of_{of}, first_{first}, size_{size}, how_{std::move(how)} {
        for (std::size_t i = 0; i < size; ++i) most_counted_ += most_counted(of.world_, number_of(i));
        of.open_.emplace(first, this);
        ++of.expected_.least;
        of.expected_.most += most_counted_;
        of.expected_.commands += size;
    }
    call(const call&) = delete;
    call& operator=(const call&) = delete;
    virtual ~call() = default;

    [[nodiscard]] command_number first() const noexcept { return first_; }
    /// Requires the engine's lock.
    /// @param usual  the deadline without within()
    virtual void start(time_point usual) = 0;
    /// Requires the engine's lock, and that the call has no result.
    void cancel() {
        for (std::size_t i = 0; i < size_; ++i) of_.world_.commands.of(number_of(i)).cancelled = true;
        give_up();
    }

  protected:
    virtual void give_up() = 0;
    [[nodiscard]] const call_options& how() const noexcept { return how_; }
    [[nodiscard]] clients::engine& engine() const noexcept { return *of_.engine_; }
    void replied(std::size_t index, reply_view reply) const { check_reply(of_.world_, number_of(index), reply); }
    void failed(std::size_t index, const error& why) const {
        check_error(of_.world_, number_of(index), why, of_.closed_);
    }
    void count_failure() const noexcept { ++of_.failures_; }
    void has_result() const noexcept {
        for (std::size_t i = 0; i < size_; ++i)
            of_.world_.commands.of(number_of(i)).disconnects = engine().counters().disconnects - disconnects_before_;
        of_.open_.erase(first_);
        --of_.expected_.least;
        of_.expected_.most -= most_counted_;
        of_.expected_.commands -= size_;
    }
    void finish() {
        const auto done = std::move(how_.done);
        delete this;
        done();
    }

  private:
    [[nodiscard]] command_number number_of(std::size_t index) const noexcept {
        return static_cast<command_number>(first_ + index);
    }

    driven_client& of_;
    command_number first_;
    std::size_t size_;
    std::size_t most_counted_ = 0;
    call_options how_;
    std::uint64_t disconnects_before_ = engine().counters().disconnects;
};

class driven_client::command_call final : public call, private detail::receiver {
  public:
    command_call(driven_client& of, command_number n, encoded_command c, call_options how)
        : call{of, n, 1, std::move(how)}, receiver{true}, command_{std::move(c)} {}

    void start(time_point usual) override {
        clients::engine& e = engine();
        const bool is_staged = first() % 2 == 0 && e.turns().staged().open();  // as if a callback had started it
        if (!clients::async_request::suits(command_)) {
            if (is_staged) e.turns().staged().close();
            request_ = new (storage_.bytes) clients::async_request{e, *this};
            request_->set_command(command_.bytes(), command_.facts());
            request_->set_deadline(usual);
            if (e.preparer().adopt(*request_, command_)) e.submit(*request_);
            return;
        }
        request_ = &clients::async_request::make_plain(e, command_, *this, storage_);
        if (is_staged) {
            e.turns().staged().add(*request_);
            e.turns().start_staged();
            e.turns().staged().close();
        } else {
            e.called(e.times().now_for(usual));
            e.submit(*request_);
        }
    }

  private:
    void deliver(reply_view reply) noexcept override {
        has_result();
        replied(0, reply);
    }
    void fail(error why) noexcept override {
        has_result();
        count_failure();
        failed(0, why);
    }
    void finish() override { call::finish(); }
    bool complete(reply_view reply, detail::spare_text& /*spare*/) override {
        deliver(reply);
        finish();
        return true;
    }
    void give_up() override { engine().give_up(*request_, clients::giving_up::cancelled); }

    encoded_command command_;
    clients::async_request* request_ = nullptr;  // in storage_
    detail::call_storage storage_;
};

class driven_client::pipeline_call final : public call, public detail::batch::owner, public clients::completion {
  public:
    pipeline_call(driven_client& of, command_number first, pipeline commands, call_options how)
        : call{of, first, commands.size(), std::move(how)}, commands_{std::move(commands)} {}

    void start(time_point usual) override {
        detail::batch& running = detail::batch::of(outcome_);
        running.make_room(commands_, outcome_);
        running.start(engine(), commands_, usual, *this, false, how().part_of ? &how().part_of->caller : nullptr);
    }

    void batch_done() noexcept override {
        has_result();
        engine().defer(*this);
    }
    void run() noexcept override {
        for (std::size_t i = 0; i < outcome_.size(); ++i) {
            if (outcome_.failed(i)) {
                failed(i, outcome_.failure(i));
            } else {
                replied(i, outcome_.reply(i));
            }
        }
        finish();
    }

  private:
    void give_up() override { detail::batch::of(outcome_).cancel(); }

    pipeline commands_;
    pipeline_result outcome_;
};

class driven_client::transaction_call final : public call, public clients::request, public clients::completion {
  public:
    transaction_call(driven_client& of, command_number first, transaction commands, call_options how)
        : call{of, first, commands.size(), std::move(how)},
          request{*of.engine_, false},
          commands_{std::move(commands)} {}

    void start(time_point usual) override {
        set_deadline(usual);
        if (detail::transaction_access::prepare(commands_, *this, engine())) engine().submit(*this);
    }

    void on_reply(reply_view reply) noexcept override {
        has_result();
        const auto done = detail::read_transaction(commands_, reply);
        for (std::size_t i = 0; i < commands_.size(); ++i) {
            if (!done) {
                failed(i, done.error());
            } else if (done->failed(i)) {
                failed(i, done->failure(i));
            } else {
                replied(i, done->reply(i));
            }
        }
        engine().defer(*this);
    }
    void on_error(error why) noexcept override {
        has_result();
        for (std::size_t i = 0; i < commands_.size(); ++i) failed(i, why);
        engine().defer(*this);
    }
    void run() noexcept override { finish(); }

  private:
    void give_up() override { engine().give_up(*this, clients::giving_up::cancelled); }

    transaction commands_;
};

std::shared_ptr<driven_client::stream> driven_client::make_stream() {
    return std::make_shared<stream>();
}

driven_client::driven_client(world& w) : world_{w}, loop_{event_loop::run_by::scheduler} {
    config settings = w.settings.client;
    // For its sake the client asks servers whether they may forget records, so that the run would be another one.
    const bool once = settings.repeat == repeat_policy::exactly_once || w.settings.once_percent != 0;
    if (w.log.on() || once) settings.watcher = std::make_shared<watcher>(w.log);
    const detail::server_kind servers = w.settings.single ? clients::one_server : clients::whole_cluster;
    const auto layout = w.settings.single ? detail::layout::one_server : detail::layout::cluster;
    engine_ = std::make_shared<clients::engine>(loop_, detail::checked(std::move(settings), layout), servers,
                                                clients::drive::by_loop, w.random.number());
    remains_ = engine_;
}

void driven_client::start(command_number n, encoded_command c, call_options how) {
    launch(*new command_call{*this, n, std::move(c), std::move(how)});
}

void driven_client::start(command_number first, pipeline commands, call_options how) {
    launch(*new pipeline_call{*this, first, std::move(commands), std::move(how)});
}

void driven_client::start(command_number first, transaction commands, call_options how) {
    launch(*new transaction_call{*this, first, std::move(commands), std::move(how)});
}

void driven_client::launch(call& c) {
    const std::unique_lock lock{engine_->mutex()};
    c.start(scheduler::now() + world_.settings.client.command_timeout);
    // Every other call is sent as if a callback had made it: by a turn of the event loop, which may delay the write.
    if (++calls_ % 2 == 0) {
        engine_->flush_soon();
    } else {
        io::post(loop_, [e = engine_] { const clients::engine::turn piece{*e}; });
    }
}

void driven_client::cancel(command_number first) {
    const auto found = open_.find(first);
    if (found == open_.end()) return;
    world_.log([&] { return "cancel " + world_.commands.describe(first); });
    const std::unique_lock lock{engine_->mutex()};
    found->second->cancel();
    if (open_.contains(first)) world_.judgement.fail("a cancelled call goes on: " + world_.commands.describe(first));
    engine_->flush_soon();
}

void driven_client::show_map_to(moves& told) const {
    told.watch(&engine_->router(), &engine_->counters());
}

void driven_client::show_map_to(freshness& reads) const {
    reads.watch(&engine_->router());
}

stats driven_client::statistics() const {
    const std::unique_lock lock{engine_->mutex()};
    return engine_->statistics();
}

std::vector<node_stats> driven_client::node_statistics() const {
    const std::unique_lock lock{engine_->mutex()};
    return clients::statistics_by_node(*engine_);
}

void driven_client::check_limits() const {
    if (engine_) check_counts(world_, statistics(), expected_);
}

void driven_client::check_bytes() const {
    const auto nodes = node_statistics();
    const bool unsent = std::any_of(nodes.begin(), nodes.end(), [](const auto& n) { return n.queued_bytes != 0; });
    if (!open_.empty() || unsent) return;
    const std::unique_lock lock{engine_->mutex()};
    if (!engine_->limits().has_room(1, world_.settings.client.max_bytes_in_flight)) {
        world_.judgement.fail("the client counts bytes although no command is in progress");
    }
}

std::shared_ptr<const shard_map> driven_client::current_map() const {
    const std::unique_lock lock{engine_->mutex()};
    return engine_->topology().current();
}

void driven_client::close() {
    closed_ = true;
    const clients::engine::turn turn{*engine_};
    engine_->close();
}

}  // namespace valkeyxx::simulation
