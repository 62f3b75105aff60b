// Encodes the commands for vector sets and their filters, and decodes their replies.
#include <valkeyxx/modules/vector_sets.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/fields.hpp"
#include "commands/modules/syntax.hpp"

#include <valkeyxx/modules/search_query.hpp>

namespace valkeyxx::commands {

using detail::add_if_set;
using detail::arguments;
using detail::by_first;

namespace {

// The server skips an escaped character in a string, but keeps the backslash. So nothing can be escaped.
std::string filter_literal(const argument& given) {
    const std::string text{given.text()};
    if (given.is_number()) {
        const double number = value::of_text(text).view().as_real().value();
        if (std::isnan(number) || std::abs(number) >= 0x1p53) {
            detail::refuse(
                "a number in a vector filter must be below 2^53, or others would equal it: store large IDs as text");
        }
        return detail::plain_decimal(number);
    }
    const char quote = text.contains('"') ? '\'' : '"';
    if (text.find_first_of(std::string{quote, '\\', '\0'}) != std::string::npos) {
        detail::refuse("a text in a vector filter must not have a backslash, a zero byte, or both \" and '");
    }
    return quote + text + quote;
}

command<std::vector<similar_element>> similar_to(arguments args, const vsim_options& options) {
    args << "WITHSCORES"
         << "COUNT" << options.count;
    add_if_set(args, "EF", options.ef);
    if (!options.filter.text().empty()) args << "FILTER" << options.filter.text();
    add_if_set(args, "FILTER-EF", options.filter_ef);
    return by_first<std::vector<similar_element>>(module_id("VSIM"), args.when(options.exact, "TRUTH"));
}

}  // namespace

vector_filter::vector_filter(std::string_view expression, std::initializer_list<argument> values) {
    if (expression.find_first_of(std::string{'"', '\'', '\0'}) != std::string_view::npos) {
        detail::refuse(
            "a vector filter must not contain quotation marks or zero bytes: write ? and give the text as a value");
    }
    if (std::ranges::count(expression, '?') != std::ssize(values)) {
        detail::refuse("a vector filter needs one value for each ?");
    }
    for (const argument& one : values) {
        const auto at = expression.find('?');
        text_.append(expression.substr(0, at)).append(filter_literal(one));
        expression.remove_prefix(at + 1);
    }
    text_ += expression;
}

command<bool> vadd(std::string_view key, const argument& element, std::span<const float> vector,
                   const vadd_options& options) {
    const std::string bytes = search::vector_bytes(vector);
    arguments args{key};
    add_if_set(args, "REDUCE", options.reduce_to);
    args << "FP32" << bytes << element;
    args.when(options.cas, "CAS");
    args.when(options.quantization == vector_quantization::binary, "BIN");
    args.when(options.quantization == vector_quantization::none, "NOQUANT");
    add_if_set(args, "EF", options.ef);
    if (!options.attributes.empty()) args << "SETATTR" << options.attributes;
    add_if_set(args, "M", options.m);
    return by_first<bool>(module_id("VADD"), args);
}

command<std::vector<similar_element>> vsim(std::string_view key, std::span<const float> vector,
                                           const vsim_options& options) {
    return similar_to(arguments{key, "FP32", search::vector_bytes(vector)}, options);
}

command<std::vector<similar_element>> vsim_element(std::string_view key, const argument& element,
                                                   const vsim_options& options) {
    return similar_to(arguments{key, "ELE", element}, options);
}

command<bool> vrem(std::string_view key, const argument& element) {
    return by_first<bool>(module_id("VREM"), arguments{key, element});
}

command<std::optional<std::vector<float>>> vemb(std::string_view key, const argument& element) {
    return by_first<std::optional<std::vector<float>>>(module_id("VEMB"), arguments{key, element});
}

command<bool> vsetattr(std::string_view key, const argument& element, const argument& json) {
    return by_first<bool>(module_id("VSETATTR"), arguments{key, element, json});
}

command<bool> vismember(std::string_view key, const argument& element) {
    return by_first<bool>(module_id("VISMEMBER"), arguments{key, element});
}

command<std::int64_t> vcard(std::string_view key) {
    return command<std::int64_t>{std::in_place, module_id("VCARD"), key};
}

command<std::int64_t> vdim(std::string_view key) {
    return command<std::int64_t>{std::in_place, module_id("VDIM"), key};
}

command<std::vector<std::string>> vrandmember(std::string_view key, exact<std::int64_t> count) {
    return by_first<std::vector<std::string>>(module_id("VRANDMEMBER"), arguments{key, count});
}

command<std::optional<vector_set_info>> vinfo(std::string_view key) {
    return command<std::optional<vector_set_info>>{std::in_place, module_id("VINFO"), key};
}

}  // namespace valkeyxx::commands

namespace valkeyxx {

encoded_command detail::vgetattr(std::string_view key, const argument& element) {
    return by_first(module_id("VGETATTR"), arguments{key, element}).encoded();
}

result<std::vector<commands::similar_element>> reply_to<std::vector<commands::similar_element>>::from(reply_view v) {
    auto pairs = decode<std::vector<std::pair<std::string, double>>>(v);
    if (!pairs) return std::move(pairs).error();
    std::vector<commands::similar_element> all;
    all.reserve(pairs->size());
    for (auto& [name, score] : *pairs) all.push_back({std::move(name), score});
    return all;
}

result<commands::vector_set_info> reply_to<commands::vector_set_info>::from(reply_view v) {
    using info = commands::vector_set_info;
    static constexpr detail::field<info> fields[] = {
        detail::member<&info::quantization>("quant-type"),
        detail::member<&info::dimensions>("vector-dim"),
        detail::member<&info::size>("size"),
        detail::member<&info::with_attributes>("attributes-count"),
        detail::member<&info::m>("hnsw-m"),
    };
    return detail::decode_fields(v, "the description of a vector set", fields);
}

}  // namespace valkeyxx
