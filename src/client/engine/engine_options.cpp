// Commands that say something about their own execution: command::within(), read(), repeatable(), confirmed_by().
#include <algorithm>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "base/later.hpp"
#include "client/engine/engine.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

bool engine::adopt(request& r, const detail::call_options& own) noexcept try {
    if (own.once()) r.route.demands.add(demand::exactly_once);
    if (!own.for_this_call()) return true;
    if (own.has_no_time()) {
        refuse(r, error{errc::invalid_argument, "the time for within() is not positive"});
        return false;
    }
    const read_from reads = own.reads_or(config_.reads);
    if (reads == read_from::same_zone && config_.availability_zone.empty()) {
        refuse(r, error{errc::invalid_argument, "read_from::same_zone needs config::availability_zone"});
        return false;
    }
    if (own.replicas() > detail::call_options::most_replicas) {
        refuse(r, error{errc::invalid_argument, "the number of replicas for confirmed_by() is not between 0 and " +
                                                    std::to_string(detail::call_options::most_replicas)});
        return false;
    }
    const bool has_effect = r.facts().how != handling::without_keys && !r.facts().info->has(command_flags::readonly);
    if (own.replicas() != 0 && has_effect && !routing::is_replicated(r.facts())) {
        refuse(r, error{errc::invalid_argument, "replicas do not get this command, so it cannot have confirmed_by()"});
        return false;
    }
    r.route.own = own;
    r.route.demands.add(demand::own_options);
    if (own.has_limit()) r.set_deadline(deadline_of(own, r.deadline() - config_.command_timeout));
    if (own.has_reads() && reads == read_from::primary) {
        r.insist_on_primary();
    } else if (own.has_reads()) {
        want_replicas();
    }
    return true;
} catch (const std::bad_alloc&) {
    refuse(r, base::no_memory(executed::no));
    return false;
}

io::time_point engine::deadline_of(const detail::call_options& own, io::time_point begin) const noexcept {
    return own.has_limit() ? base::later(begin, own.within()) : begin + config_.command_timeout;
}

// A command may have less time than a healthy node sometimes needs. That says nothing about the connection before other
// commands would time out, too.
io::time_point engine::doubtful_from(const request& r) const noexcept {
    const auto now = io::clock::now();
    const detail::call_options own = r.own();
    return own.has_limit() ? std::max(now, r.deadline() - own.within() + config_.command_timeout) : now;
}

}  // namespace valkeyxx::clients
