#include "client/exactly_once/record_trimmer.hpp"

#include <new>

#include "client/engine/engine.hpp"
#include "client/engine/requests/internal_query.hpp"

namespace valkeyxx::clients {

record_trimmer::record_trimmer(engine& e) : engine_{e} {}
record_trimmer::~record_trimmer() = default;

void record_trimmer::trim(const features::once_request& ended, routing::node_id at) noexcept {
    while (!sent_.empty() && sent_.front()->idle()) sent_.pop_front();
    try {
        sent_.push_back(std::make_unique<internal_query>(
            engine_, at, internal_query::plain(ended.trimming(), command_id::eval), [](const result<reply_view>&) {}));
    } catch (const std::bad_alloc&) {
        return;
    }
    sent_.back()->ask(engine_.default_deadline());
}

}  // namespace valkeyxx::clients
