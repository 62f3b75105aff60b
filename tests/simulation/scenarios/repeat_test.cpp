// Which commands of a pipeline are sent again after its connection was lost.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::repeat_test {
namespace {

// A read with at_most_stale() is not in the script of the other commands.
struct a_lost_pipeline {
    a_lost_pipeline() {
        c.execute(incr("k").exactly_once());
        c.execute(get("k"));  // Now the question about the eviction policy has its reply, too.
        servers.primary().connections.reset_at_next_use();
    }

    std::string endings_of(const pipeline& all) {
        const auto replies = c.execute(all);
        std::string text;
        for (std::size_t i = 0; i < replies.size(); ++i)
            text += (replies.failed(i) ? ending_of(replies.failure(i)) : "ok") + ";";
        return text;
    }

    deployment servers{one_server};
    client c{servers.settings()};
};

// A second run of the first read would see the write.
SCENARIO(a_lost_pipeline, repeats_the_read_after_its_last_write) {
    pipeline all;
    all.add(get("k").at_most_stale(1s));
    all.add(incr("k").exactly_once());
    all.add(get("k").at_most_stale(1s));
    EXPECT_EQ(endings_of(all), "connection_lost, may have run;ok;ok;");
}

SCENARIO(a_lost_pipeline, repeats_a_read_before_a_script_that_only_reads) {
    pipeline all;
    all.add(incr("k").exactly_once());
    all.add(get("k").at_most_stale(1s));
    all.add(get("k"));
    EXPECT_EQ(endings_of(all), "ok;ok;ok;");
}

}  // namespace
}  // namespace valkeyxx::scenarios::repeat_test
