// Deployments that the tests of a program share as a user's tests would, and a client for each kind.
#pragma once

#include <exception>
#include <functional>
#include <string>
#include <type_traits>

#include <valkeyxx/testing.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing {

/// Limits that a passing test does not reach on a busy machine.
inline constexpr auto patient = "command_timeout=60s&connect_timeout=20s";

template <class Servers>
using client_for = std::conditional_t<std::is_same_v<Servers, local_cluster>, cluster, client>;

template <class Servers>
Servers& fresh() {
    static Servers servers;
    servers.reset();
    return servers;
}

template <class Exception = std::exception>
std::string what_is_thrown(const std::function<void()>& by) {
    try {
        by();
    } catch (const Exception& thrown) {
        return thrown.what();
    }
    return "nothing is thrown";
}

/// For a `client` or `async_client` of any kind of deployment. Each of the options begins with '&'.
inline config settings_for(const deployment& servers, const std::string& options = {}) {
    config settings = parse_url(servers.url(patient + options)).value();
    settings.cluster = settings.service.empty() && settings.seeds.size() > 1;
    return settings;
}

}  // namespace valkeyxx::testing
