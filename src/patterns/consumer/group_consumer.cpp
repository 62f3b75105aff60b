#include <valkeyxx/patterns/group_consumer.hpp>

#include "patterns/common/names.hpp"
#include "patterns/consumer/consumer.hpp"

#include <valkeyxx/async_client.hpp>

namespace valkeyxx {

// A shared library would export the base class if the public header named it.
struct detail::consumer_state : patterns::consuming::consumer {
    using consumer::consumer;
};

std::string dead_letter_stream(std::string_view stream) {
    return patterns::key_beside(stream, "dead:v1");
}

group_consumer::group_consumer(client& servers, const strings& streams, const std::string& group,
                               consumer_options options)
    : consumer_{std::make_shared<detail::consumer_state>(patterns::runner_for(servers), streams, group,
                                                         std::move(options))} {}

group_consumer::~group_consumer() {
    consumer_->abandon();
}

result<void> group_consumer::run_with(detail::user_function<void, job> work) {
    if (this_thread_cancelled()) stop();
    const auto kept = consumer_;  // exit() may destroy this object meanwhile
    return kept->run(std::move(work), detail::event::never()).get();
}

void group_consumer::stop() noexcept {
    consumer_->stop();
}

result<std::vector<stream_lag>> group_consumer::try_lag() {
    return consumer_->lag(detail::event::never()).get();
}

async_group_consumer::async_group_consumer(async_client& servers, const strings& streams, const std::string& group,
                                           consumer_options options)
    : loop_{servers.context()},
      consumer_{std::make_shared<detail::consumer_state>(patterns::runner_for(servers), streams, group,
                                                         std::move(options))} {}

async_group_consumer::~async_group_consumer() {
    consumer_->tasks().close();
}

detail::operation<void> async_group_consumer::running(detail::user_function<void, job> work) {
    return [self = consumer_, work = std::move(work)](const detail::event& stop, detail::completion<void> done) {
        self->tasks().spawn(patterns::report(self, self->run(work, stop), std::move(done)));
    };
}

void async_group_consumer::stop() noexcept {
    consumer_->stop();
}

detail::operation<std::vector<stream_lag>> async_group_consumer::asking_for_lag() {
    return [self = consumer_](const detail::event& stop, detail::completion<std::vector<stream_lag>> done) {
        self->tasks().spawn(patterns::report(self, self->lag(stop), std::move(done)));
    };
}

}  // namespace valkeyxx
