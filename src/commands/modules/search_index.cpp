// Encodes the commands for indexes, and decodes FT.INFO.
#include <valkeyxx/modules/search_index.hpp>

#include <forward_list>

#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/fields.hpp"
#include "commands/modules/syntax.hpp"

#include <valkeyxx/detail/text_reply.hpp>

namespace valkeyxx::search {
namespace {

void add_type(detail::arguments& args, const text_field& text) {
    (args << "TEXT").when(!text.stemming, "NOSTEM");
}

void add_type(detail::arguments& args, const tag_field& tags) {
    args << "TAG"
         << "SEPARATOR" << std::string_view{&tags.separator, 1};
    args.when(tags.case_sensitive, "CASESENSITIVE");
}

void add_type(detail::arguments& args, const numeric_field&) {
    args << "NUMERIC";
}

void add_type(detail::arguments& args, const vector_field& vector) {
    if (vector.dimensions < 1) detail::refuse("a vector field needs its number of dimensions");
    int count = 6;  // of the words after it
    for (const int option : {vector.m, vector.ef_construction, vector.ef_runtime}) count += option != 0 ? 2 : 0;
    args << "VECTOR" << (vector.algorithm == vector_algorithm::flat ? "FLAT" : "HNSW") << count;
    args << "TYPE" << (vector.type == vector_type::float64 ? "FLOAT64" : "FLOAT32") << "DIM" << vector.dimensions;
    args << "DISTANCE_METRIC";
    args << (vector.distance == metric::cosine ? "COSINE" : vector.distance == metric::euclidean ? "L2" : "IP");
    detail::add_if_set(args, "M", vector.m);
    detail::add_if_set(args, "EF_CONSTRUCTION", vector.ef_construction);
    detail::add_if_set(args, "EF_RUNTIME", vector.ef_runtime);
}

// RediSearch sends counts as doubles.
template <auto Count>
result<void> read_count(index_info& to, reply_view v) {
    return detail::read_into(to.*Count, detail::text_reply{v.text()});
}

result<void> read_backfilling(index_info& to, reply_view v) {
    const auto number = v.as_real();
    if (!number) return number.error();
    to.backfilling = *number != 0;
    return {};
}

}  // namespace
}  // namespace valkeyxx::search

namespace valkeyxx::commands {

command<void> ft_create(std::string_view index, const search::indexed_keys& keys,
                        const std::vector<search::index_field>& fields) {
    const bool on_json = keys.type == search::key_type::json;
    detail::arguments args{index};
    args.when(on_json, "ON").when(on_json, "JSON");
    detail::add_if_set(args, "PREFIX", std::ssize(keys.prefixes));
    for (const std::string& prefix : keys.prefixes) args << prefix;
    args << "SCHEMA";
    std::forward_list<std::string> paths;  // to which `args` refers
    const auto add_field = [&](const auto& one) {
        const std::string& source = one.source.empty() && on_json ? paths.emplace_front("$." + one.name) : one.source;
        if (!source.empty() && source != one.name) args << source << "AS";
        search::add_type(args << detail::checked_field(one.name), one);
    };
    for (const search::index_field& one : fields) std::visit(add_field, one);
    return detail::by_first(module_id("FT.CREATE"), args);
}

command<void> ft_dropindex(std::string_view index) {
    return command<void>{std::in_place, module_id("FT.DROPINDEX"), index};
}

command<search::index_info> ft_info(std::string_view index) {
    return command<search::index_info>{std::in_place, module_id("FT.INFO"), index};
}

command<std::vector<std::string>> ft_list() {
    return detail::arguments{}.as<std::vector<std::string>>(module_id("FT._LIST"), encoded_command::keys::none);
}

}  // namespace valkeyxx::commands

namespace valkeyxx {

result<search::index_info> reply_to<search::index_info>::from(reply_view v) {
    using search::index_info;
    static constexpr detail::field<index_info> fields[] = {
        detail::member<&index_info::name>("index_name"),
        {"num_docs", search::read_count<&index_info::documents>},
        {"hash_indexing_failures", search::read_count<&index_info::failures>},
        {"backfill_in_progress", search::read_backfilling},
        {"indexing", search::read_backfilling},  // RediSearch
    };
    return detail::decode_fields(v, "the description of an index", fields);
}

}  // namespace valkeyxx
