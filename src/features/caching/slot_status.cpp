#include "features/caching/slot_status.hpp"

#include "routing/retry/redirect.hpp"

namespace valkeyxx::features {

slot_status slot_status_of(reply_view answer) {
    if (!answer.is_error()) return slot_status::serves;
    switch (routing::read_rejection(answer.text())) {
        case routing::rejection::none:
        case routing::rejection::no_script:
        case routing::rejection::no_replicas:
        case routing::rejection::unblocked:
        case routing::rejection::busy:
        case routing::rejection::no_resources:
            return slot_status::serves;
        case routing::rejection::moved:
        case routing::rejection::ask:
        case routing::rejection::try_again:
            return slot_status::slot_leaves;
        case routing::rejection::cluster_down:
        case routing::rejection::master_down:
        case routing::rejection::read_only:
        case routing::rejection::redirect:
        case routing::rejection::loading:
            return slot_status::cut_off;
    }
    return slot_status::serves;
}

}  // namespace valkeyxx::features
