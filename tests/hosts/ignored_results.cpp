// The compiler must warn of exactly the lines that say so.
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;

namespace {

[[maybe_unused]] void ignore(vk::cluster& client, vk::session& session, vk::lock& lock, vk::subscriber& feed,
                             vk::rate_limiter& limiter) {
    const auto count = vk::commands::incr("n");
    const std::chrono::seconds second{1};
    client.execute(count);
    client.execute(count, count);
    client.try_execute(count);                       // warns
    client.try_execute(count, count);                // warns
    client.execute(vk::pipeline{});                  // warns
    client.execute(vk::transaction{});               // warns
    client.execute_each(count, vk::on_all_nodes());  // warns
    client.set_default_node({});                     // warns
    session.execute(vk::transaction{});              // warns
    lock.acquire(second);                            // warns
    lock.try_acquire();                              // warns
    feed.ready();                                    // warns
    feed.next(second);                               // warns
    limiter.take("ada");                             // warns
    vk::parse_endpoint("");                          // warns
}

}  // namespace
