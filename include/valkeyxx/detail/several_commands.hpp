// The commands of execute(a, b, c): one pipeline, whose replies become a tuple. Internal.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/cancel_ticket.hpp>
#include <valkeyxx/detail/handler_kinds.hpp>
#include <valkeyxx/detail/own_text.hpp>
#include <valkeyxx/detail/reply_tuple.hpp>
#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::detail {

/// @tparam Each  the caller gets a result for each command, not all values or the first error
template <bool Each, class... R>
struct several_commands {
    using values = std::tuple<tuple_part<R>...>;
    using outcome = std::conditional_t<Each, std::tuple<result<R>...>, result<values>>;

    explicit several_commands(const command<R>&... all) {
        (require_own_text<R>(), ...);
        (batch.add(all), ...);
    }

    static outcome read(const pipeline_result& done) {
        std::size_t next = 0;
        std::tuple<result<R>...> results{done.get<R>(next++)...};  // a braced list keeps the order
        if constexpr (Each) {
            return results;
        } else {
            const error* why = nullptr;
            std::apply([&why](const auto&... r) { ((why = why == nullptr && !r ? &r.error() : why), ...); }, results);
            if (why != nullptr) return *why;
            return detail::values_of(std::move(results));
        }
    }

    pipeline batch;
};

/// The callback of the pipeline.
template <class Commands, class Handler>
struct several_callback {
    using allocator_type = allocator_for<Handler>;

    Handler handler;

    [[nodiscard]] cancel_ticket* ticket() const noexcept { return detail::ticket_of(handler); }
    [[nodiscard]] allocator_type get_allocator() const noexcept { return detail::allocator_of(handler); }
    void operator()(const pipeline_result& done) { handler(Commands::read(done)); }
};

/// @param all  the commands, and then the handler
template <bool Each, class Client, class... All, std::size_t... Index>
auto execute_several(Client& client, std::tuple<All...> all, std::index_sequence<Index...> /*commands*/) {
    using commands =
        several_commands<Each, typename std::remove_cvref_t<decltype(std::get<Index>(all))>::reply_type...>;
    commands sent{std::get<Index>(all)...};
    return client.execute(std::move(sent), std::get<sizeof...(Index)>(std::move(all)));
}

}  // namespace valkeyxx::detail
