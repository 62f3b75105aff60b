// The public classes of both kinds of client behind one interface, so that callers are written once.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "scheduler.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/message.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/subscriber.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx::simulation::laws {

/// A synchronous client calls it before start() returns.
template <class T>
using on_result = std::function<void(const result<T>&)>;

class tested_session {
  public:
    virtual ~tested_session() = default;
    virtual void start(const command<value>& c, on_result<value> done) = 0;
    virtual void start(const transaction& t, on_result<pipeline_result> done) = 0;
};

/// Passes on all that arrives, until it is destroyed.
class tested_subscriber {
  public:
    virtual ~tested_subscriber() = default;
    virtual basic_subscriber& subscriptions() = 0;
    /// Waits for the answer.
    virtual result<void> ping() = 0;
};

class tested_client : public tested_session {
  public:
    using tested_session::start;
    virtual void start(const command<value>& c, duration cancel_after, on_result<value> done) = 0;
    virtual void start(const command<value>& c, const target& to, on_result<value> done) = 0;
    virtual void start(const pipeline& batch, on_result<pipeline_result> done) = 0;
    /// The result is that of the first node that has failed, or else of the last one.
    virtual void start_on_each_primary(const command<value>& c, on_result<value> done) = 0;

    virtual std::unique_ptr<tested_session> new_session() = 0;
    virtual std::unique_ptr<tested_subscriber> subscriber(const subscriber_options& options, message_handler use) = 0;
    /// `use()` is called for each command that a node reports, until the result is destroyed.
    virtual std::shared_ptr<void> monitor(std::function<void()> use) = 0;

    enum class chore : std::uint8_t { read_state, refresh, clear_cache, forget_key, disconnect };
    virtual void perform(chore what, std::string_view key) = 0;
    virtual void close() = 0;
};

/// For a simulated thread.
std::unique_ptr<tested_client> make_synchronous_client(config settings);
std::unique_ptr<tested_client> make_asynchronous_client(config settings);

/// For both implementations.
template <class Client>
void perform_chore(Client& c, tested_client::chore what, std::string_view key) {
    switch (what) {
        case tested_client::chore::read_state:
            static_cast<void>(c.statistics());
            static_cast<void>(c.node_statistics());
            static_cast<void>(c.cache_statistics());
            static_cast<void>(c.topology());
            return;
        case tested_client::chore::refresh:
            return c.refresh_topology();
        case tested_client::chore::clear_cache:
            return c.clear_cache();
        case tested_client::chore::forget_key:
            c.forget_cached(raw("GET", key));
            return c.forget_cached(key);
        case tested_client::chore::disconnect:
            return c.disconnect();
    }
}

template <class Results>
result<value> first_failure_or_last(const Results& of_nodes) {
    result<value> found = value{};
    for (const auto& one : of_nodes) {
        if (found) found = one.reply;
    }
    return found;
}

}  // namespace valkeyxx::simulation::laws
