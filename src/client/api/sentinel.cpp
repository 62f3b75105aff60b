#include <valkeyxx/sentinel.hpp>

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "client/api/async_client_state.hpp"
#include "client/api/client_state.hpp"
#include "client/discovery/server_kinds.hpp"

#include <valkeyxx/sentinel_link.hpp>

namespace valkeyxx {
namespace {

// Sentinels have no replicas of their own.
config of_sentinels(config settings) {
    settings.reads = read_from::primary;
    settings.read_own_writes = false;
    settings.confirmed_by = 0;
    settings.service.clear();
    settings.shared_sentinels.reset();
    settings.cache = {};  // a shared one belongs to the clients of the service
    if (settings.sentinel_command_timeout.count() != 0) settings.command_timeout = settings.sentinel_command_timeout;
    return settings;
}

config with_service(config settings, std::string_view service) {
    if (settings.seeds.empty()) detail::throw_moved_from();  // no constructor accepts that
    if (!service.empty()) settings.service = service;
    if (settings.service.empty()) {
        throw exception{
            error{errc::invalid_argument, "the name of the service is missing: pass it here, or set config::service"}};
    }
    return settings;
}

config of_primary(const config& settings, std::string_view service) {
    config c = with_service(settings, service);
    c.reads = read_from::primary;
    return c;
}

config of_replicas(const config& settings, std::string_view service) {
    config c = with_service(settings, service);
    if (c.reads == read_from::primary) c.reads = read_from::prefer_replica;
    return c;
}

config changed(config settings, const std::function<void(config&)>& change) {
    if (change) change(settings);
    return settings;
}

// Errors of the server, for example about a password, do not matter: its address is known.
result<endpoint> found_primary(const shard_map& map, const result<value>& answer) {
    if (!map.shards().empty()) return map.shards().front().primary.address;
    return answer ? error{errc::no_topology, "the primary has just left"} : answer.error();
}

// At the addresses that a client of the service uses.
// @param by  the engine whose sentinel has answered
result<std::vector<endpoint>> replicas_up(const result<std::vector<commands::sentinel_replica>>& all,
                                          clients::engine& by) {
    if (!all) return all.error();
    const std::lock_guard lock{by.mutex()};  // as for each call of address_remap
    const auto& remap = by.settings().address_remap;
    const std::string sentinel = by.router().host_of(by.router().primary(0));
    std::vector<endpoint> up;
    for (const auto& replica : *all) {
        const auto& flags = replica.flags;
        if (flags.s_down || flags.o_down || flags.disconnected || !replica.announced) continue;
        const endpoint meant = routing::router::meant(replica.address, sentinel, remap);
        up.push_back(remap ? remap(meant) : meant);
    }
    return up;
}

// The callback for the command of an asynchronous search. The listener gets what `read` makes of the reply.
template <class T, class Read>
struct search_callback {
    detail::listener_ptr<result<T>> done;
    Read read;

    [[nodiscard]] detail::cancel_ticket* ticket() const noexcept { return done->ticket(); }
    template <class Reply>
    void operator()(const result<Reply>& reply) {
        auto outcome = read(reply);
        done.release()->told(std::move(outcome));
    }
};

}  // namespace

sentinel::sentinel(std::string_view url) : sentinel{parse_url(url).value()} {}
sentinel::sentinel(config settings)
    : client{of_sentinels(settings), clients::sentinels_themselves}, settings_{std::move(settings)} {}

client sentinel::primary(std::string_view service) const {
    return primary(service, nullptr);
}
client sentinel::primary(std::string_view service, const std::function<void(config&)>& change) const {
    return client{changed(of_primary(settings_, service), change)};
}

client sentinel::replica(std::string_view service) const {
    return replica(service, nullptr);
}
client sentinel::replica(std::string_view service, const std::function<void(config&)>& change) const {
    return client{changed(of_replicas(settings_, service), change)};
}

result<endpoint> sentinel::try_find_primary(std::string_view service) const {
    if (!state_) return detail::moved_from();
    client follower{of_primary(settings_, service)};
    const auto there = follower.try_execute(raw("ECHO", "there"));
    return found_primary(*follower.topology(), there);
}

result<std::vector<endpoint>> sentinel::try_find_replicas(std::string_view service) {
    if (!state_) return detail::moved_from();
    const auto all = try_execute(commands::sentinel_replicas(with_service(settings_, service).service));
    return replicas_up(all, *state_->engine);
}

async_sentinel::async_sentinel(std::string_view url) : async_sentinel{parse_url(url).value()} {}
async_sentinel::async_sentinel(config settings)
    : async_client{of_sentinels(settings), clients::sentinels_themselves}, settings_{std::move(settings)} {}
async_sentinel::async_sentinel(boost::asio::io_context& loop, config settings)
    : async_client{loop, of_sentinels(settings), clients::sentinels_themselves},
      settings_{std::move(settings)},
      loop_{&loop} {
    if (!settings_.shared_sentinels) settings_.shared_sentinels = std::make_shared<sentinel_link>(loop, settings_);
}

async_client async_sentinel::follow(config settings) const {
    return loop_ != nullptr ? async_client{*loop_, std::move(settings)} : async_client{std::move(settings)};
}

async_client async_sentinel::primary(std::string_view service) const {
    return primary(service, nullptr);
}
async_client async_sentinel::primary(std::string_view service, const std::function<void(config&)>& change) const {
    return follow(changed(of_primary(settings_, service), change));
}

async_client async_sentinel::replica(std::string_view service) const {
    return replica(service, nullptr);
}
async_client async_sentinel::replica(std::string_view service, const std::function<void(config&)>& change) const {
    return follow(changed(of_replicas(settings_, service), change));
}

void async_sentinel::start_find_primary(std::string_view service, found<endpoint> done) const {
    const auto follower = std::make_shared<async_client>(primary(service));
    // The callback keeps that client until it has been called, and this one's event loop, which may get the result.
    auto read = [follower, loop = state_->loop()](const result<value>& there) {
        return found_primary(*follower->topology(), there);
    };
    follower->try_execute(raw("ECHO", "there"),
                          search_callback<endpoint, decltype(read)>{std::move(done), std::move(read)});
}

void async_sentinel::start_find_replicas(std::string_view service, found<std::vector<endpoint>> done) {
    // The engine ends after its last callback.
    const auto read = [engine = state_->engine.get()](const auto& all) { return replicas_up(all, *engine); };
    try_execute(commands::sentinel_replicas(with_service(settings_, service).service),
                search_callback<std::vector<endpoint>, decltype(read)>{std::move(done), read});
}

}  // namespace valkeyxx
