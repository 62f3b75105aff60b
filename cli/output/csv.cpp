#include "cli/output/csv.hpp"

#include <utility>
#include <vector>

#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

std::string field_of(const reply_view& value) {
    switch (value.kind()) {
        case value_kind::null:
            return "NULL";
        case value_kind::boolean:
            return value.text() == "t" ? "true" : "false";
        case value_kind::integer:
        case value_kind::real:
        case value_kind::big_number:
            return std::string{value.text()};
        case value_kind::error:
            return "ERROR," + quoted_text(value.text());
        default:
            return quoted_text(value.text());
    }
}

}  // namespace

// Uses an explicit stack instead of recursion, since replies may be nested as deep as the limit of the decoder.
std::string to_csv(reply_view reply) {
    if (!reply.is_aggregate()) return field_of(reply);
    struct level {
        reply_view::iterator next;
        reply_view::iterator end;
        bool first = true;
    };
    std::vector<level> open{{reply.begin(), reply.end()}};
    std::string out;
    while (!open.empty()) {
        level& top = open.back();
        if (top.next == top.end) {
            open.pop_back();
            continue;
        }
        if (!std::exchange(top.first, false)) out += ',';
        const reply_view child = *top.next++;
        if (child.is_aggregate()) {
            open.push_back({child.begin(), child.end()});
        } else {
            out += field_of(child);
        }
    }
    return out;
}

}  // namespace valkeyxx::cli
