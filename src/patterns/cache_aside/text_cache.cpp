#include <valkeyxx/patterns/detail/text_cache.hpp>

#include "patterns/cache_aside/cache.hpp"
#include "patterns/common/client_defaults.hpp"

#include <valkeyxx/async_client.hpp>

namespace valkeyxx::detail {

// A shared library would export the base class if the public header named it.
struct cache_aside_state : patterns::caching::cache {
    using cache::cache;
};

text_cache::text_cache(client& servers, cache_aside_options options)
    : cache_{std::make_shared<cache_aside_state>(patterns::runner_for(servers),
                                                 patterns::with_defaults_of(servers, std::move(options)))} {}

text_cache::text_cache(async_client& servers, cache_aside_options options)
    : loop_{&servers.context()},
      cache_{std::make_shared<cache_aside_state>(patterns::runner_for(servers),
                                                 patterns::with_defaults_of(servers, std::move(options)))} {}

text_cache::~text_cache() {
    cache_->tasks().close();
}

cache_aside_stats text_cache::statistics() const noexcept {
    return cache_->statistics();
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is part of the ABI
result<void> text_cache::get(cache_query query) {
    return cache_->get(query);
}

result<void> text_cache::invalidate(std::string_view key) {
    return cache_->invalidate(std::string{key}, event::never()).get();
}

std::function<void(cache_query, event, completion<void>)> text_cache::getter() {
    return [self = cache_](cache_query query, const event& stop, completion<void> done) {
        cache_aside_state::start_get(self, std::move(query), stop, std::move(done));
    };
}

operation<void> text_cache::invalidating(std::string_view key) {
    return [self = cache_, name = std::string{key}](const event& stop, completion<void> done) {
        cache_aside_state::start_invalidation(self, name, stop, std::move(done));
    };
}

}  // namespace valkeyxx::detail
