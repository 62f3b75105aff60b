// What sentinels send, in the notation of reply_notation.hpp. A push is an announcement. Five other replies are the
// answers of one sentinel, and go through the rounds that find the primary.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "fuzz/reply_notation.hpp"
#include "fuzz/target.hpp"
#include "topology/sentinel_discovery.hpp"
#include "topology/sentinel_event.hpp"
#include "topology/sentinel_reply.hpp"

namespace valkeyxx::sentinel_fuzz {
namespace {

using fuzz::require;
using topology::sentinel_discovery;
using topology::sentinel_report;

bool is_usable(const endpoint& at) {
    return !at.host.empty() && at.host != "?" && at.host.size() <= 255 && at.port != 0;
}

void read_event(reply_view push) {
    const auto event = topology::read_sentinel_event(push, "shop");
    require(!event.primary || event.kind == topology::sentinel_event::kind::switched, "only a switch names a primary");
    require(event == topology::sentinel_event{} || fuzz::contains(push[2].text(), "shop"),
            "other services are ignored");
}

std::vector<sentinel_report> read_reports(const std::vector<value>& replies) {
    std::vector<sentinel_report> reports;
    std::size_t answers = 0;
    for (const value& reply : replies) {
        read_event(reply);
        if (reply.kind() == value_kind::push) continue;
        const std::size_t question = answers++ % std::size(topology::sentinel_questions);
        if (question == 0) reports.emplace_back();
        if (const auto read = read_answer(topology::sentinel_questions[question], reply, reports.back()); !read) {
            require(read.error() == errc::unexpected_reply, "an answer is refused with unexpected_reply");
            reports.pop_back();
            break;
        }
    }
    return reports;
}

// Each sentinel that is asked gives the next report.
void discover(const std::vector<sentinel_report>& reports) {
    sentinel_discovery discovery{{{.host = "a", .port = 26379}, {.host = "b", .port = 26379}}, {}};
    sentinel_discovery::time_point now{std::chrono::hours{1}};
    for (auto report = reports.begin(); report != reports.end(); now += std::chrono::seconds{3}) {
        std::vector<endpoint> asked = discovery.begin(now);
        require(!asked.empty(), "there is a sentinel to ask");
        for (std::size_t i = 0; i < asked.size(); ++i) {
            require(is_usable(asked[i]), "a sentinel has an address");
            if (report == reports.end()) {
                discovery.failed(asked[i], "no answer");
            } else {
                discovery.answered(asked[i], *report++, now);
            }
            std::ranges::copy(discovery.take_called_in(), std::back_inserter(asked));
        }
        for (auto step = discovery.next(now); step.what == sentinel_discovery::what::verify;) {
            require(is_usable(step.node), "a candidate has an address");
            using role = sentinel_discovery::role;
            discovery.role_told(step.node, step.node.port % 2 == 1 ? role::primary : role::replica);
            step = discovery.next(now);
        }
        require(!discovery.running(), "a round ends when all have answered");
        if (const auto& found = discovery.found()) {
            require(std::any_of(reports.begin(), report, [&](const auto& r) { return r.primary == found->primary; }),
                    "a sentinel has named the primary");
            for (const auto& replica : found->replicas) require(is_usable(replica.at), "a replica has an address");
        }
    }
}

}  // namespace

void run(std::string_view input) {
    discover(read_reports(fuzz::read_replies(input)));
}

}  // namespace valkeyxx::sentinel_fuzz
