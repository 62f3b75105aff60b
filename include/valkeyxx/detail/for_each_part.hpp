// Visits what a container, tuple, optional or variant holds. Internal.
#pragma once

#include <iterator>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace valkeyxx::detail {

/// One level. Does nothing for other types, and for those that consist of themselves, as std::filesystem::path does.
template <class T, class Visit>
void for_each_part(const T& whole, const Visit& visit) {
    if constexpr (requires {
                      requires std::forward_iterator<decltype(whole.begin())>;
                      whole.end();
                  }) {
        using element = std::iter_value_t<decltype(whole.begin())>;
        if constexpr (std::is_class_v<element> && !std::is_same_v<element, T>) {
            for (const auto& part : whole) visit(part);
        }
    }
}

template <class A, class B, class Visit>
void for_each_part(const std::pair<A, B>& whole, const Visit& visit) {
    visit(whole.first);
    visit(whole.second);
}

template <class... T, class Visit>
void for_each_part(const std::tuple<T...>& whole, const Visit& visit) {
    std::apply([&](const auto&... part) { (visit(part), ...); }, whole);
}

template <class T, class Visit>
void for_each_part(const std::optional<T>& whole, const Visit& visit) {
    if (whole) visit(*whole);
}

template <class... T, class Visit>
void for_each_part(const std::variant<T...>& whole, const Visit& visit) {
    std::visit(visit, whole);
}

}  // namespace valkeyxx::detail
