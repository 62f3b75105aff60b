#include "client/connection/authentication/authenticator.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <memory>
#include <new>
#include <string>
#include <typeinfo>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/authentication/credential_core.hpp"
#include "client/connection/authentication/loop_inbox.hpp"
#include "client/connection/connection.hpp"

#include <boost/core/demangle.hpp>

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

// Takes one answer to one connection. Its memory is allocated before the source is asked, so that the answer arrives.
class delivery : public std::enable_shared_from_this<delivery> {
  public:
    delivery(std::shared_ptr<loop_inbox> inbox, std::weak_ptr<connection_context> client, connection& c)
        : inbox_{std::move(inbox)},
          client_{std::move(client)},
          connection_{c.weak_from_this()},
          generation_{c.generation()} {}

    /// Only the first call counts. Any thread may call.
    void begin(result<credentials> answer) noexcept {
        if (given_.exchange(true)) return;
        answer_ = std::move(answer);
        inbox_->post_surely([self = shared_from_this()] { self->end(); });
    }

  private:
    void end() const {
        const auto there = client_.lock();
        if (!there) return;
        const connection_context::turn turn{*there};
        const auto c = connection_.lock();
        if (c && !there->closed()) c->authorize(generation_, answer_);
    }

    std::shared_ptr<loop_inbox> inbox_;
    std::weak_ptr<connection_context> client_;
    std::weak_ptr<connection> connection_;
    std::uint64_t generation_;
    std::atomic<bool> given_ = false;
    result<credentials> answer_{credentials{}};
};

// What the source has to call. If it drops this without an answer, the connection gets an error.
class credential_answer {
  public:
    explicit credential_answer(std::shared_ptr<delivery> to) noexcept : to_{std::move(to)} {}
    credential_answer(const credential_answer&) = delete;
    credential_answer& operator=(const credential_answer&) = delete;
    ~credential_answer() {
        if (asked_) deliver(base::brief_error(errc::cannot_connect, "the credential_source gave no answer"));
    }

    /// The source is about to be asked.
    void asked() noexcept { asked_ = true; }
    void deliver(result<credentials> answer) noexcept { to_->begin(std::move(answer)); }

  private:
    std::shared_ptr<delivery> to_;
    bool asked_ = false;
};

// The error names the type of the exception, but not its text, which may quote an answer that could not be parsed. A
// source that wants to give a reason calls answer(error).
error thrown_by_source(const std::exception& e) noexcept try {
    return error{errc::cannot_connect, "the credential_source has thrown " + boost::core::demangle(typeid(e).name())};
} catch (const std::bad_alloc&) {
    return base::brief_error(errc::cannot_connect, "the credential_source has thrown an exception");
}

}  // namespace

credential_source* authenticator::source_of(routing::node_id node) const noexcept {
    const config& c = context_.settings();
    return (context_.is_sentinel(node) ? c.sentinel_credentials : c.credentials).get();
}

bool authenticator::inbox_has_pending() const noexcept {
    return inbox_->has_pending();
}

void authenticator::open_inbox(const config& settings) {
    const auto made = std::make_shared<loop_inbox>(context_.loop());
    for (const auto& source : {settings.credentials, settings.sentinel_credentials}) {
        if (!source) continue;
        const auto told = std::make_shared<std::atomic<bool>>(false);  // a notification is on its way to the event loop
        source->core_->listen(made, [to = std::weak_ptr{made}, client = context_.weak_from_this(), told] {
            const auto inbox = to.lock();
            if (!inbox || told->exchange(true)) return;
            inbox->post_surely([client, told] {
                *told = false;
                const auto e = client.lock();
                if (!e) return;
                const connection_context::turn turn{*e};
                if (!e->closed()) e->authentication().changed();
            });
        });
    }
    inbox_ = made;  // last: if there is no memory, the next connection tries again
}

void authenticator::ask(connection& c) {
    if (!inbox_) open_inbox(context_.settings());
    if (asked_.size() >= next_sweep_) {
        std::erase_if(asked_, [](const auto& known) { return known.first.expired(); });
        next_sweep_ = 2 * asked_.size();
    }
    asked_.try_emplace(c.weak_from_this(), ++questions_);
    const auto to =
        std::make_shared<credential_answer>(std::make_shared<delivery>(inbox_, context_.weak_from_this(), c));
    inbox_->post([source = source_of(c.node())->core_, at = c.at(), to] {
        to->asked();
        try {
            source->ask(at, [to](result<credentials> answer) { to->deliver(std::move(answer)); });
        } catch (const std::exception& e) {
            to->deliver(thrown_by_source(e));
        } catch (...) {
            to->deliver(
                base::brief_error(errc::cannot_connect, "the credential_source has thrown an unknown exception"));
        }
    });
}

void authenticator::ask_all() {
    std::map<std::uint64_t, std::weak_ptr<connection>> in_order;  // a copy, since the calls change `asked_`
    for (const auto& [known, number] : asked_) in_order.emplace(number, known);
    for (const auto& [number, known] : in_order) {
        if (const auto c = known.lock()) c->authenticate_again();
    }
}

void authenticator::changed() noexcept {
    try {
        ask_all();
    } catch (const std::bad_alloc&) {
        ask_all_by(io::clock::now() + timer_queue::a_moment);
    }
}

void authenticator::got(const credentials& c) {
    constexpr time_span longest = 24h * 365 * 10;  // milliseconds::max() would overflow
    if (c.renew_after > 0ms) ask_all_by(io::clock::now() + std::min(c.renew_after, longest));
}

void authenticator::failed(const connection& c, const error& why) {
    context_.report().tell(&observer::authentication_failed, c.at(), why);
    if (std::exchange(retrying_, true)) return;  // another connection failed at the same time
    ask_all_by(io::clock::now() + delays_.next(context_.router().random()));
}

void authenticator::ask_all_by(io::time_point then) noexcept {
    if (!scheduled() || then < due()) context_.timers().add(*this, then);
}

void authenticator::on_due(io::time_point /*now*/) {
    retrying_ = false;
    ask_all();
}

void authenticator::close() noexcept {
    timer_queue::remove(*this);
    if (inbox_) inbox_->leave();
}

}  // namespace valkeyxx::clients
