// Cache-aside for encoded values, so that its logic is compiled once for all types. Internal.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/codec.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/patterns/cache_aside_options.hpp>
#include <valkeyxx/patterns/detail/user_function.hpp>

namespace valkeyxx {
class async_client;
class client;
}  // namespace valkeyxx

namespace valkeyxx::detail {

struct cache_aside_state;

/// nullopt: the source has no such value.
using cached_text = std::optional<std::string>;

struct cache_query {
    std::string key;
    user_function<cached_text> load;
    /// Decodes the value and keeps it for the caller. Not called for an absent one.
    std::function<result<void>(std::string_view)> deliver;
};

template <class T>
cache_query query_for(std::string_view key, user_function<std::optional<T>> load, std::optional<T>* found) {
    auto load_text = [load = std::move(load)](const completion<cached_text>& done) {
        load([done](const result<std::optional<T>>& loaded, std::exception_ptr thrown) {
            if (!loaded) return done(loaded.error(), std::move(thrown));
            cached_text text;
            VALKEYXX_TRY {
                if (*loaded) text = to_stored(**loaded);
            }
            VALKEYXX_CATCH(...) {
                thrown = std::current_exception();
            }
            done(std::move(text), std::move(thrown));
        });
    };
    const auto deliver = [found](std::string_view text) -> result<void> {
        auto decoded = from_stored<T>(text);
        if (!decoded) return decoded.error();
        found->emplace(*std::move(decoded));
        return {};
    };
    return {std::string{key}, std::move(load_text), deliver};
}

class text_cache {
  public:
    text_cache(client& servers, cache_aside_options options);
    text_cache(async_client& servers, cache_aside_options options);
    text_cache(const text_cache&) = delete;
    text_cache& operator=(const text_cache&) = delete;
    ~text_cache();

    [[nodiscard]] cache_aside_stats statistics() const noexcept;

    // With a synchronous client.
    result<void> get(cache_query query);
    result<void> invalidate(std::string_view key);

    // With an asynchronous one.
    [[nodiscard]] boost::asio::io_context& loop() const noexcept { return *loop_; }
    std::function<void(cache_query, event stop, completion<void>)> getter();
    operation<void> invalidating(std::string_view key);

  private:
    boost::asio::io_context* loop_ = nullptr;
    std::shared_ptr<cache_aside_state> cache_;
};

}  // namespace valkeyxx::detail
