#include <valkeyxx/patterns/rate_limiter.hpp>

#include "patterns/common/client_defaults.hpp"
#include "patterns/common/runner.hpp"
#include "patterns/limiter/token_bucket.hpp"

#include <valkeyxx/async_client.hpp>

namespace valkeyxx::patterns::limiting {
namespace {

task<result<rate_decision>> take(runner* run, result<command<token_bucket::reply>> question, outage_policy when_down,
                                 event stop) {
    if (!question) co_return question.error();
    const auto answer = co_await run->send(*question, stop);
    co_return token_bucket::decide(answer, when_down);
}

}  // namespace
}  // namespace valkeyxx::patterns::limiting

namespace valkeyxx {

struct detail::limiter_state {
    limiter_state(std::shared_ptr<patterns::runner> r, std::string name, const rate_limiter_options& options)
        : bucket{std::move(name), options}, run{std::move(r)} {}
    limiter_state(const limiter_state&) = delete;
    ~limiter_state() { run->close(); }

    patterns::limiting::token_bucket bucket;
    std::shared_ptr<patterns::runner> run;
};

rate_limiter::rate_limiter(client& c, std::string name, const rate_limiter_options& options)
    : state_{std::make_shared<detail::limiter_state>(patterns::runner_for(c), std::move(name),
                                                     patterns::with_defaults_of(c, options))} {}

result<rate_decision> rate_limiter::try_take(std::string_view subject, const rate_request& request) const {
    if (!state_) return detail::moved_from();
    const auto& bucket = state_->bucket;
    return patterns::limiting::take(state_->run.get(), bucket.take(subject, request), bucket.when_down(),
                                    detail::event::never())
        .get();
}

async_rate_limiter::async_rate_limiter(async_client& c, std::string name, const rate_limiter_options& options)
    : client_{&c},
      state_{std::make_shared<detail::limiter_state>(patterns::runner_for(c), std::move(name),
                                                     patterns::with_defaults_of(c, options))} {}

boost::asio::io_context& async_rate_limiter::loop() const {
    return client_->context();
}

detail::operation<rate_decision> async_rate_limiter::taking(std::string_view subject,
                                                            const rate_request& request) const {
    // A deferred operation can be started several times, and each of them counts. So the command is made at the start.
    return [run = state_->run, bucket = state_->bucket, who = std::string{subject}, cost = request.cost,
            id = std::string{request.id}](const detail::event& stop, detail::completion<rate_decision> done) {
        auto work =
            patterns::limiting::take(run.get(), bucket.take(who, {.cost = cost, .id = id}), bucket.when_down(), stop);
        run->spawn(patterns::report<rate_decision>(run, std::move(work), std::move(done)));
    };
}

}  // namespace valkeyxx
