// Every call from the engine to a feature, apart from those through substitute, request_holder, side_channel,
// wrapped_command and cache_events. client/assembly/hooks.cpp defines these functions, and so decides the order of the
// features. Both are compiled as one file, so the compiler can inline a hook.
//
// All hooks require the engine's lock. Those that are not noexcept may throw std::bad_alloc: see engine::proceed().
#pragma once

#include <memory>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class feature_set;

namespace hooks {

// --- the start of a request ---

/// For a client with a cache, or a command with cached(). True: the request has ended with a cached reply.
[[nodiscard]] bool answers_at_once(engine& e, request& r);
/// The engine has accepted the request. A feature may give it a substitute. False: the request has failed.
[[nodiscard]] bool prepare(engine& e, request& r);
/// The request is ready to be routed. Also called for a wrapped one. False: a feature holds the request.
[[nodiscard]] bool prepared(engine& e, request& r);
/// A server has described a command that the table does not know, so the facts of the request have changed.
void described(request& r) noexcept;
/// The request has no single slot in a cluster. A feature may give it a substitute.
void split(engine& e, request& r);
/// Takes the place of engine::submit() for a staged command with cached().
void submit_cached(engine& e, request& r, io::time_point now) noexcept;
/// Whether the command may be a plain request. Called for writes with a cache, and if writes are confirmed.
[[nodiscard]] bool allows_plain(engine& e, const command_facts& command) noexcept;
/// A client with a cache has written a plain request that is no read.
void plain_written(engine& e, const command_facts& command, std::string_view bytes) noexcept;
/// Such a request is tracked from now on.
void write_tracked(engine& e, request& r) noexcept;

// --- its attempts, and its end ---

/// The request is about to be sent by a client that confirms writes. True: a feature has taken it.
[[nodiscard]] bool divert(engine& e, request& r, const routing::step& next);
/// A confirmed write has a reply that is no error. A feature ends the request, now or later.
void keep_reply(engine& e, request& write, reply_view reply) noexcept;
/// A confirmed write is about to fail, and may have run. @param on  its connection, if that is still open
void in_doubt(engine& e, request& write, connection* on) noexcept;
/// Why a confirmed write that has its reply fails at its deadline.
[[nodiscard]] error not_confirmed_in_time(engine& e, const request& write);
/// A request with on_end::tell_cache has ended. @param why  nullptr: it has a reply
void ended(engine& e, request& r, const error* why) noexcept;

// --- the end of a turn ---

/// Whether a feature holds requests that may go on after a reply.
[[nodiscard]] bool has_waiting(engine& e) noexcept;
/// Whether resume() or before_writing() would do something.
[[nodiscard]] bool can_resume(engine& e) noexcept;
/// Lets such requests go on, before the engine admits later ones that wait for room.
void resume(engine& e) noexcept;
/// Called after that admission, just before the output buffers are written.
void before_writing(engine& e) noexcept;
/// A callback has started a command. True: a feature has passed requests to connections, which should write them now.
[[nodiscard]] bool send_ahead(engine& e) noexcept;

// --- nodes ---

/// The router's topology has changed. No request has used it yet.
/// @param is_new  the whole topology was replaced; false: a redirect or a failure has changed a part of it
void topology_edited(engine& e, bool is_new);
/// The engine has closed the connections that a new topology does not need.
void topology_changed(engine& e) noexcept;

// --- the client ---

[[nodiscard]] std::shared_ptr<feature_set> make_features(engine& e);
/// See engine::go_on_in_layout().
void layout_decided(engine& e) noexcept;
/// The client is closed, and its shared connections have ended. Features fail the requests that they hold.
void close(engine& e, const error& why) noexcept;

}  // namespace hooks
}  // namespace valkeyxx::clients
