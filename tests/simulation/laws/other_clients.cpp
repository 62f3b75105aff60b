#include "laws/other_clients.hpp"

#include <chrono>
#include <utility>

namespace valkeyxx::simulation::laws {

void other_clients::start() {
    using namespace std::chrono_literals;
    dice& random = stage_.servers.random;
    stage_.servers.time.after(random.between(duration{}, duration{600ms}), [this, &random] {
        const scenario& plan = stage_.plan;
        if (plan.does(activity::blocking) && random.percent(12 * static_cast<int>(plan.callers))) {
            write(verb::push, stage_.queue_of(random.below(plan.callers)));
        }
        if (plan.does(activity::cached_reads) && random.percent(30)) write(verb::append, 2 * random.below(2));
        if (!plan.subscriptions.empty()) publish(random.one_of(plan.subscriptions));
        start();
    });
}

const call_record& other_clients::write(verb what, std::size_t key) {
    return what == verb::push ? run(what, key, "RPUSH", stage_.name_of(key), "")
                              : run(what, key, "APPEND", stage_.name_of(key), ";");
}

const call_record& other_clients::publish(channel_kind kind) {
    if (kind == channel_kind::shard) return run(verb::shard_publish, 0, "SPUBLISH", stage_.channel_of(kind), "");
    // The key only chooses the node, and tells the two channels apart.
    return run(verb::publish, kind == channel_kind::pattern ? 1 : 0, "PUBLISH", stage_.channel_of(kind), "");
}

const call_record& other_clients::run(verb what, std::size_t key, const char* command, const std::string& target,
                                      const char* end) {
    call_record made;
    made.what = what;
    made.key = key;
    made.by = party::other_client;
    made.deadline = time_point::max();
    call_record& r = stage_.calls.add(std::move(made));
    const std::string text = "@" + std::to_string(r.number) + end;
    const bool has_run =
        r.primary != nobody && stage_.servers.nodes.at(r.primary).run_for_other_client({command, target, text});
    stage_.calls.finish(r, has_run ? std::nullopt : std::optional{error{errc::server_error, "not accepted"}});
    return r;
}

}  // namespace valkeyxx::simulation::laws
