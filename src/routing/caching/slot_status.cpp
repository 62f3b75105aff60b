#include "routing/caching/slot_status.hpp"

#include "routing/retry/redirect.hpp"

namespace valkeyxx::routing {

slot_status slot_status_of(reply_view answer) {
    if (!answer.is_error()) return slot_status::serves;
    switch (read_redirect(answer.text()).kind) {
        case rejection::none:
        case rejection::no_script:
        case rejection::no_replicas:
        case rejection::unblocked:
        case rejection::busy:
        case rejection::no_resources:
            return slot_status::serves;
        case rejection::moved:
        case rejection::ask:
        case rejection::try_again:
            return slot_status::slot_leaves;
        case rejection::cluster_down:
        case rejection::master_down:
        case rejection::read_only:
        case rejection::redirect:
        case rejection::loading:
            return slot_status::cut_off;
    }
    return slot_status::serves;
}

}  // namespace valkeyxx::routing
