#include <valkeyxx/detail/reply_layout.hpp>

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

namespace valkeyxx::detail {
namespace {

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) noexcept {
    return std::find(names.begin(), names.end(), name) != names.end();
}

// In RESP2, names and values alternate in the reply itself.
bool is_names_and_values(std::string_view name) noexcept {
    return is_one_of(name,
                     {"HGETALL", "HRANDFIELD", "CONFIG GET", "XINFO STREAM", "HELLO", "MEMORY STATS", "ACL GETUSER",
                      "CLIENT TRACKINGINFO", "FUNCTION STATS", "COMMAND DOCS", "LATENCY HISTOGRAM"});
}

// The innermost arrays of the reply are names and values.
bool contains_names_and_values(std::string_view name) noexcept {
    return is_one_of(name, {"XRANGE", "XREVRANGE", "XREAD", "XREADGROUP", "XCLAIM", "XAUTOCLAIM", "XINFO GROUPS",
                            "XINFO CONSUMERS", "HSCAN", "ACL LOG", "CLUSTER LINKS", "FT.SEARCH", "FT.AGGREGATE"});
}

}  // namespace

void refuse_names_and_values(const encoded_command& sent, bool whole, bool innermost) {
    const std::string name = sent.name();
    if ((whole && is_names_and_values(name)) || (innermost && contains_names_and_values(name))) {
        throw exception{
            error{errc::invalid_argument, name + " returns names and values, which cannot be read by position: "
                                                 "use BOOST_DESCRIBE_STRUCT, and include <valkeyxx/structures.hpp>"}};
    }
}

void refuse_values_without_names(const encoded_command& sent) {
    const std::string name = sent.name();
    if (!is_one_of(name, {"HMGET", "HVALS", "HGETEX", "HGETDEL", "MGET", "SORT", "SORT_RO"}))
        return refuse_missing_pairs(sent, pairing::names);
    throw exception{
        error{errc::invalid_argument, "a described structure is read by name, but " + name +
                                          " returns only values: use read_hash(), read_fields() or a std::tuple"}};
}

}  // namespace valkeyxx::detail
