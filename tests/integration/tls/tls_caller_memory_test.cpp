// The caller's memory over TLS, whose records cannot change after they have been encrypted.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "integration/fixtures/clients/lent_memory.hpp"
#include "integration/fixtures/tls/tls_world.hpp"

namespace valkeyxx::testing::tls_caller_memory_test {
namespace {

config patient_config_to(std::uint16_t port) {
    config c = with_usual_timers(tls_config_to(port));
    c.command_timeout = c.suspect_after = std::chrono::seconds{120};
    return c;
}

template <class Client>
void expect_all() {
    Client direct{patient_config_to(those().one.port)};
    for (const std::size_t size : {1U, 65'536U, 65'537U, 131'063U, 5'000'000U}) {
        const std::string wanted = patterned_value(size);
        std::string buffer(size, '.');
        pipeline batch;
        batch.add(commands::set("memory", borrowed{wanted}));
        const auto read = batch.add(commands::get("memory").into(buffer));
        batch.add(commands::del("memory"));
        EXPECT_EQ(execute(direct, batch)[read].value(), size);
        EXPECT_TRUE(buffer == wanted) << size;
    }
    expect_safe_end_of_half_sent(direct, those().one.server, "memory", by_deadline{});
    fault_proxy proxy{those().one.port};
    Client proxied{patient_config_to(proxy.port())};
    expect_safe_end_of_half_received(proxied, proxy, "memory", by_deadline{});
}

TEST(caller_memory_over_tls, works_and_is_given_back_by_a_synchronous_client) {
    expect_all<client>();
}

TEST(caller_memory_over_tls, works_and_is_given_back_by_an_asynchronous_client) {
    expect_all<async_client>();
}

}  // namespace
}  // namespace valkeyxx::testing::tls_caller_memory_test
