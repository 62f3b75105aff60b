#include "cli/output/csv.hpp"

#include <span>

#include <valkeyxx/print.hpp>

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
            return "ERROR," + csv_field(value.text());
        default:
            return csv_field(value.text());
    }
}

}  // namespace

std::string csv_field(std::string_view text) {
    std::string field = "\"";
    for (const char c : prints_to_terminal() ? to_line(text) : std::string{text}) field.append(c == '"' ? 2 : 1, c);
    return field + '"';
}

std::string to_csv(reply_view reply, std::string_view first) {
    std::string record = first.empty() ? "" : csv_field(first) + ",";
    // The nodes of a reply are stored in the order of their fields.
    for (const resp::node& node : std::span{reply.node(), reply.node()->span}) {
        const reply_view part{reply.bytes(), &node};
        if (!part.is_aggregate()) {
            record += field_of(part) + ",";
        } else if (part.empty() && &node != reply.node()) {
            record += ",";
        }
    }
    if (!record.empty()) record.pop_back();
    return record + "\r\n";
}

}  // namespace valkeyxx::cli
