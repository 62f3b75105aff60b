// For tests that run once with a synchronous client, and once with the callbacks of an asynchronous one.
#pragma once

#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing {

/// Calls `start` with a callback, and waits for its result.
template <class T, class Start>
result<T> called_back(const Start& start) {
    const auto outcome = std::make_shared<std::promise<result<T>>>();
    auto future = outcome->get_future();
    start([outcome](result<T> r) { outcome->set_value(std::move(r)); });
    return future.get();
}

template <class T>
std::optional<errc> failure_of(const result<T>& outcome) {
    return outcome ? std::nullopt : std::optional{outcome.error().which()};
}

/// The parameter says whether the test is asynchronous. A call that waits for `command_timeout` does not end in time.
template <class Servers>
struct with_both_clients : ::testing::TestWithParam<bool> {
    Servers& servers = fresh<Servers>();
    std::string url = servers.url("command_timeout=3600s&connect_timeout=3600s");
    client_for<Servers> db{url};
    std::conditional_t<std::is_same_v<Servers, local_cluster>, async_cluster, async_client> async_db{url};
};

inline std::string kind_of_client(const ::testing::TestParamInfo<bool>& is_asynchronous) {
    return is_asynchronous.param ? "asynchronous" : "synchronous";
}

}  // namespace valkeyxx::testing
