// Encodes the commands of valkey-bloom, and decodes their replies.
#include <valkeyxx/modules/bloom.hpp>

#include <string>

#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/fields.hpp"
#include "commands/modules/syntax.hpp"

namespace valkeyxx::commands {

using detail::arguments;
using detail::by_first;

namespace {

void add_expansion(arguments& args, const bloom_options& options) {
    detail::add_if_set(args, "EXPANSION", options.expansion);
    args.when(options.expansion == 0, "NONSCALING");
}

}  // namespace

command<void> bf_reserve(std::string_view key, const bloom_options& options) {
    arguments args{key, options.error_rate, options.capacity};
    add_expansion(args, options);
    return by_first(module_id("BF.RESERVE"), args);
}

command<bool> bf_add(std::string_view key, const argument& item) {
    return by_first<bool>(module_id("BF.ADD"), arguments{key, item});
}

command<bloom_added> bf_madd(std::string_view key, const strings& items) {
    return by_first<bloom_added>(module_id("BF.MADD"), arguments{key, items.view()});
}

command<bloom_added> bf_insert(std::string_view key, const strings& items, const bloom_options& options) {
    arguments args{key, "CAPACITY", options.capacity, "ERROR", options.error_rate};
    add_expansion(args, options);
    return by_first<bloom_added>(module_id("BF.INSERT"), args << "ITEMS" << items.view());
}

command<bloom_added> bf_insert_nocreate(std::string_view key, const strings& items) {
    return by_first<bloom_added>(module_id("BF.INSERT"), arguments{key, "NOCREATE", "ITEMS", items.view()});
}

command<bool> bf_exists(std::string_view key, const argument& item) {
    return by_first<bool>(module_id("BF.EXISTS"), arguments{key, item});
}

command<std::vector<bool>> bf_mexists(std::string_view key, const strings& items) {
    return by_first<std::vector<bool>>(module_id("BF.MEXISTS"), arguments{key, items.view()});
}

command<std::int64_t> bf_card(std::string_view key) {
    return command<std::int64_t>{std::in_place, module_id("BF.CARD"), key};
}

command<bloom_info> bf_info(std::string_view key) {
    return command<bloom_info>{std::in_place, module_id("BF.INFO"), key};
}

}  // namespace valkeyxx::commands

namespace valkeyxx {

result<commands::bloom_added> reply_to<commands::bloom_added>::from(reply_view v) {
    if (!v.is_aggregate()) return detail::shape_error("an array", v);
    commands::bloom_added all;
    for (const reply_view item : v) {
        if (item.is_error()) {
            return error{errc::server_error, std::string{item.text()} + " (at item " + std::to_string(all.size() + 1) +
                                                 "; those before it are in the filter)"};
        }
        const auto added = item.as_boolean();
        if (!added) return added.error();
        all.push_back(*added);
    }
    return all;
}

result<commands::bloom_info> reply_to<commands::bloom_info>::from(reply_view v) {
    using commands::bloom_info;
    using detail::member;
    static constexpr detail::field<bloom_info> fields[] = {
        member<&bloom_info::capacity>("Capacity"),         member<&bloom_info::bytes>("Size"),
        member<&bloom_info::filters>("Number of filters"), member<&bloom_info::items>("Number of items inserted"),
        member<&bloom_info::expansion>("Expansion rate"),  member<&bloom_info::error_rate>("Error rate"),
    };
    return detail::decode_fields(v, "the description of a Bloom filter", fields);
}

}  // namespace valkeyxx
