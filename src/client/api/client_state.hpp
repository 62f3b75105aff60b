// The implementation (pimpl) of the synchronous client.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/calls/submit_command.hpp"
#include "client/api/calls/thread_scopes.hpp"
#include "client/api/calls/transaction_receiver.hpp"
#include "client/api/calls/waiting_batch.hpp"
#include "client/api/calls/waiting_request.hpp"
#include "client/api/extension_slot.hpp"
#include "client/api/known_nodes.hpp"
#include "client/assembly/feature_set.hpp"
#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/threads/leader_follower.hpp"
#include "config/checked.hpp"
#include "io/context.hpp"
#include "io/mutex.hpp"
#include "routing/results/result_writer.hpp"

#include <valkeyxx/client.hpp>

namespace valkeyxx {

struct client::state {
    state(config settings, detail::server_kind servers)
        : engine{std::make_shared<clients::engine>(loop, detail::checked(std::move(settings), servers.layout), servers,
                                                   clients::drive::by_waiters)},
          waiters{*engine} {}
    state(const state&) = delete;
    state& operator=(const state&) = delete;
    ~state() {
        close();
        if (const auto kept = extension.find(*engine)) kept->detach();
        {
            std::unique_lock lock{engine->mutex()};
            waiters.see_off_guests(lock);
        }
        waiters.end_thread();
        engine->turns().leave_loop();
        loop.poll();  // runs handlers that were cancelled
    }

    void close() {
        {
            std::unique_lock lock{engine->mutex()};
            engine->close();
            engine->turns().await_pops(lock);
        }
        if (const auto kept = extension.find(*engine)) kept->closed();
    }

    // Called before each command: runs what has become due since the last call. Returns the time.
    [[gnu::always_inline]] io::time_point arrive(std::unique_lock<std::mutex>& lock) {
        const auto now = io::clock::now();
        if (engine->inherited()) [[unlikely]]
            return now;
        // After a pause, connections may have ended without notice, and sentinels may have announced a change. So the
        // events of the loop are processed first.
        const bool was_away = now - engine->called_at() > clients::engine::rest;
        if (was_away || now >= next_look) [[unlikely]]
            catch_up(lock, now);
        engine->called(now);
        if (engine->timers().bound() <= now) [[unlikely]]
            engine->run_timers(now);
        return now;
    }
    [[gnu::noinline]] void catch_up(std::unique_lock<std::mutex>& lock, io::time_point now) {
        if (waiters.has_thread()) return;
        lock.unlock();
        loop.poll();
        io::lock_again(lock);
        waiters.wake_driver_again();
        // Sentinels announce a failover at any time, and promote a replica about 100 ms later. And calls that fail at
        // once would never read that a node is back.
        if (engine->uses_sentinel()) {
            next_look = now + std::chrono::milliseconds{1};
        } else if (engine->settings().when_down == down_policy::fail) {
            next_look = now + std::chrono::milliseconds{50};
        } else {
            next_look = io::time_point::max();
        }
    }

    static auto submission(const encoded_command& c, const target* to, bool each) noexcept {
        return [&c, to, each](clients::engine& e, clients::waiting_request& request) {
            if (c.options().any() && c.facts().how == handling::cached) [[unlikely]]
                e.features().cache.take_news(c.facts());
            clients::submit_command(e, request, c, to, each);
        };
    }

    // Runs one request to its end. `submit(engine, request)` sets its command, with the options `own`, and starts it.
    template <class Submit>
    [[gnu::always_inline]] void run(detail::receiver& r, const detail::call_options& own, Submit submit) {
        const bool in_scope = clients::innermost_scope != nullptr;
        if (in_scope) [[unlikely]] {
            if (this_thread_cancelled()) return r.fail(clients::cancelled_by_scope());
        } else if (waiters.takes_calls()) [[unlikely]] {
            clients::waiting_request request{*engine, waiters, r, true};
            if (run_by_thread(request, own, submit, io::clock::now())) return;
        }
        auto lock = io::locked(engine->mutex());
        const auto now = arrive(lock);
        clients::waiting_request request{*engine, waiters, r};
        if (in_scope) [[unlikely]]
            clients::allow_cancelling(request);
        request.set_deadline(now + engine->settings().command_timeout);
        begin(request, submit);
        engine->turns().flush_soon(lock);
        wait(lock, request);
    }

    // The same for a command.
    // @param to    nullptr: the command's keys decide
    // @param each  the receiver wants the reply of each node
    [[gnu::flatten, gnu::noinline]] void run(const encoded_command& c, const target* to, bool each,
                                             detail::receiver& r) {
        if (waiters.takes_calls()) [[unlikely]]
            engine->router().prefetch(c.facts().slot);  // for the background thread, if it runs on this processor
        run(r, c.options(), submission(c, to, each));
    }

    // The same for one that suits the cache. It needs a request only if it misses.
    [[gnu::flatten, gnu::noinline]] void run_cached(const encoded_command& c, detail::receiver& r) {
        if (engine->cache() == nullptr || clients::caller_cancelled()) return run(c, nullptr, false, r);
        const auto deliver = [&r](reply_view reply) { r.deliver(reply); };
        if (!engine->cache()->read(c.bytes(), std::chrono::milliseconds{c.facts().kept_for}, deliver)) {
            // The wait for the lock counts towards the deadline, as it does for other calls that the thread takes.
            const auto called = waiters.takes_calls() ? io::clock::now() : io::time_point{};
            if (!deliver_cached(c, r)) return run_missed(c, r, called);
        }
        if (r.misread() != nullptr) [[unlikely]]
            explain_misread(c, r);
    }
    bool deliver_cached(const encoded_command& c, detail::receiver& r) {
        auto lock = io::locked(engine->mutex());
        const value* const reply = engine->features().cache.check_and_find(c, arrive(lock));
        if (reply != nullptr) r.deliver(reply->view());
        engine->turns().flush_if_needed();
        return reply != nullptr;
    }
    [[gnu::noinline]] void run_missed(const encoded_command& c, detail::receiver& r, io::time_point called) {
        if (called != io::time_point{} && clients::innermost_scope == nullptr) {
            clients::waiting_request request{*engine, waiters, r, true};
            auto submit = submission(c, nullptr, false);
            if (run_by_thread(request, c.options(), submit, called)) return;
        }
        run(c, nullptr, false, r);
    }
    [[gnu::noinline]] void explain_misread(const encoded_command& c, detail::receiver& r) {
        clients::waiting_request unsent{*engine, waiters, r};
        unsent.set_command(c.bytes(), c.facts());
        const std::lock_guard lock{engine->mutex()};
        r.fail(engine->with_circumstances(unsent, *r.misread(), executed::yes));
    }

    [[gnu::always_inline]] void wait(std::unique_lock<std::mutex>& lock, clients::waiting_request& request) {
        while (!waiters.wait_and_leave(lock, request, request.deadline())) {
            const bool cancelled = clients::takes_cancellation(request);
            // A request that has waited for room gets more time if its command blocks.
            if (!cancelled && io::clock::now() < request.deadline() && !engine->inherited()) continue;
            engine->give_up(request, cancelled ? clients::giving_up::cancelled : clients::giving_up::expired);
            if (!request.done()) engine->run_timers(io::clock::now());  // a pop goes on, and has a step to take
            engine->flush_soon();                                       // others may wait for its room
        }
    }

    // `submit` may need memory before it passes the request to the engine.
    template <class Submit>
    [[gnu::always_inline]] void begin(clients::waiting_request& request, Submit& submit) noexcept {
        try {
            submit(*engine, request);
        } catch (const std::bad_alloc&) {
            engine->refuse(request, base::no_memory(executed::no));
        }
    }

    // The same if a background thread does the I/O. False: it does not any more.
    template <class Submit>
    [[gnu::noinline]] bool run_by_thread(clients::waiting_request& request, const detail::call_options& own,
                                         Submit& submit, io::time_point now) {
        struct queued_call : clients::queued_call {
            state& client;
            clients::waiting_request& request;
            Submit& submit;
            io::time_point until;
        } begins{{[](clients::queued_call& e) {
                     auto& self = static_cast<queued_call&>(e);
                     if (self.client.engine->called_at() < self.until) {
                         self.client.begin(self.request, self.submit);
                     } else {  // it has no command yet
                         self.request.on_error(base::brief_error(errc::timed_out, busy_until_deadline));
                     }
                 }},
                 *this,
                 request,
                 submit,
                 io::time_point::max()};
        if (!own.has_no_time()) begins.until = engine->deadline_of(own, now);  // otherwise it is refused for that
        request.set_deadline(now + engine->settings().command_timeout);
        return waiters.leave_to_thread(begins, request);
    }

    // Starts a pipeline. `waiting` then waits for its end.
    void start(std::unique_lock<std::mutex>& lock, const pipeline& commands, pipeline_result& into,
               clients::waiting_batch& waiting, clients::caller* whose = nullptr) {
        if (clients::caller_cancelled()) [[unlikely]] {
            detail::refuse_all(commands, into, clients::cancelled_by_scope());
            return waiting.batch_done();
        }
        detail::batch& running = detail::batch::of(into);
        running.make_room(commands, into);
        const auto deadline = arrive(lock) + engine->settings().command_timeout;
        engine->features().cache.take_all_news();
        running.start(*engine, commands, deadline, waiting, true, whose);
        engine->turns().flush_soon(lock);
    }

    // @param session  runs the transaction; nullptr: none
    result<pipeline_result> run(const transaction& t, clients::session_binding* session) {
        detail::transaction_receiver out{t};
        run(out, detail::transaction_access::options(t), [&](clients::engine& e, clients::waiting_request& request) {
            if (auto why = detail::transaction_access::problem(t, e)) return request.on_error(*std::move(why));
            if (!detail::transaction_access::prepare(t, request, e)) return;
            if (session != nullptr) request.run_on(*session);
            e.submit(request);
        });
        return out.take();
    }

    static constexpr const char* busy_until_deadline =
        "not sent, since the client's thread was busy until the deadline: with a decoder or an observer, perhaps";

    io::context loop;
    io::work_guard busy{loop};
    std::shared_ptr<clients::engine> engine;
    clients::leader_follower waiters;
    io::time_point next_look{};  // at the events of the loop, even if calls never pause
    clients::extension_slot extension;
};

}  // namespace valkeyxx
