// Encodes FT.SEARCH, and finds the hits in its reply.
#include <valkeyxx/modules/search.hpp>

#include <algorithm>
#include <cmath>

#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/modules/request_words.hpp"
#include "commands/modules/syntax.hpp"
#include "resp/field.hpp"

namespace valkeyxx {
namespace {

// Servers return the distance as a field, with these around the name of the vector field.
constexpr std::string_view before_distance = "__";
constexpr std::string_view after_distance = "_score";
// RediSearch orders by distance only with a SORTBY that valkey-search refuses, so the decoder sorts. It sees only the
// reply, so a request asks for that by adding this to the name of the distance. The decoder removes it again.
constexpr std::string_view to_be_sorted = "_nearest_first";

bool is_distance(std::string_view name) noexcept {
    return name.starts_with(before_distance) && name.ends_with(after_distance);
}

std::string query_text(const search::query& what, std::string_view distance) {
    std::string text{what.among.text()};
    if (what.vector_field.empty()) return text;
    text.append("=>[KNN ").append(std::to_string(what.count));
    text.append(" @").append(detail::checked_field(what.vector_field)).append(" $vector");
    if (what.ef_runtime != 0) text.append(" EF_RUNTIME ").append(std::to_string(what.ef_runtime));
    if (distance.ends_with(to_be_sorted)) text.append(" AS ").append(distance);
    return text + ']';
}

// `fields` has an even size.
std::optional<double> distance_in(reply_view fields) {
    for (auto it = fields.begin(); it != fields.end(); ++it) {
        if (!is_distance((*it++).text())) continue;
        if (const auto number = (*it).as_real()) return *number;  // otherwise it is a field of the user
    }
    return std::nullopt;
}

// valkey-search sends an array in both protocols: the total, and each key with its fields. RediSearch has maps in
// RESP3.
result<search::results<reply_view>> listed_hits(reply_view reply, bool with_fields) {
    const auto wrong = [reply] { return detail::shape_error("the result of a search", reply); };
    if (reply.empty()) return wrong();
    const bool is_map = reply.kind() == value_kind::map;
    const auto total = (is_map ? resp::field(reply, "total_results") : reply[0]).as_integer();
    const reply_view list = is_map ? resp::field(reply, "results") : reply;
    if (!total || !list.is_aggregate() || (!is_map && with_fields && list.size() % 2 == 0)) return wrong();
    search::results<reply_view> all{.total = *total};
    for (auto it = is_map ? list.begin() : ++list.begin(); it != list.end(); ++it) {
        const reply_view key = is_map ? resp::field(*it, "id") : *it;
        const reply_view fields = !with_fields ? reply_view{} : is_map ? resp::field(*it, "extra_attributes") : *++it;
        if (!key.is_string()) return wrong();
        if (with_fields && fields.is_null()) continue;  // the key has expired during the search
        if (with_fields && (!fields.is_aggregate() || fields.size() % 2 != 0)) return wrong();
        all.hits.push_back({std::string{key.text()}, std::nullopt, fields});
    }
    return all;
}

double rank_of(const search::hit<reply_view>& hit) noexcept {
    return hit.distance && !std::isnan(*hit.distance) ? *hit.distance : HUGE_VAL;
}

// Gives the fields the names that the caller expects. Their nodes are in `room`. Returns whether to sort.
bool rename_fields(reply_view fields, bool has_members, std::vector<resp::node>& room) {
    bool sorts = false;
    for (auto it = fields.begin(); it != fields.end(); ++it) {
        const reply_view field = *it++;
        const std::string_view name = field.text();
        resp::node& node = room[static_cast<std::size_t>(field.node() - room.data())];
        if (name.ends_with(to_be_sorted) && is_distance(name.substr(0, name.size() - to_be_sorted.size()))) {
            node.size -= static_cast<std::uint32_t>(to_be_sorted.size());
            sorts = true;
        } else if (has_members && name.starts_with("$.") && resp::field(fields, name.substr(2)).is_null()) {
            node.at += 2;
            node.size -= 2;
        }
    }
    return sorts;
}

}  // namespace

encoded_command detail::ft_search(std::string_view index, const search::query& what, const search::options& how,
                                  bool only_keys) {
    const bool by_vector = !what.vector_field.empty();
    const std::int64_t limit = how.limit.value_or(by_vector ? what.count : 10);
    if (how.offset < 0 || limit < 0 || how.timeout.count() < 0) {
        refuse("the offset, limit and timeout of a search must not be negative");
    }
    std::string distance = std::string{before_distance}.append(what.vector_field).append(after_distance);
    const bool by_distance = by_vector && how.sort_by == distance;
    if (!how.sort_by.empty() && !by_distance && (only_keys || !how.fields.empty())) {
        refuse("valkey-search may ignore sort_by unless it returns whole documents: use ft_search() without `fields`");
    }
    // Kvrocks cannot name the distance, and has only vectors of doubles.
    if (what.has_floats && how.sort_by.empty() && !only_keys) distance += to_be_sorted;
    const std::string text = query_text(what, distance);
    arguments args{index, text};
    if (only_keys) {
        args << "NOCONTENT";
    } else if (!how.fields.empty()) {
        args << "RETURN" << how.fields.size() + (by_vector ? 1 : 0);
        args.when(by_vector, distance);
        for (const std::string& name : how.fields) {
            if (same_word(name, "AS")) refuse("a search cannot ask for a field named AS; leave `fields` empty");
            args << name;
        }
    }
    if (!how.sort_by.empty()) {
        args << "SORTBY" << how.sort_by << (how.order == commands::sort_order::descending ? "DESC" : "ASC");
    }
    args << "LIMIT" << how.offset << limit;
    add_if_set(args, "TIMEOUT", how.timeout.count());
    args.when(how.all_shards, "ALLSHARDS");
    if (by_vector) args << "PARAMS" << 2 << "vector" << what.vector << "DIALECT" << 2;
    return by_first(module_id("FT.SEARCH"), args).encoded();
}

void detail::keep_name_of_distance(encoded_command& request) {
    constexpr std::string_view renames = " AS ";
    request_words words{request};
    auto& all = words.all();
    if (all.size() < 3 || all[0] != "FT.SEARCH" || !all[2].ends_with(std::string{to_be_sorted} + ']')) return;
    const std::size_t at = all[2].rfind(renames);
    if (at == std::string_view::npos) return;
    const std::string text = std::string{all[2].substr(0, at)} + ']';
    all[2] = text;
    if (all.size() > 5 && all[3] == "RETURN" && all[5].ends_with(to_be_sorted))
        all[5].remove_suffix(to_be_sorted.size());
    words.store();
}

result<search::results<reply_view>> detail::search_hits(reply_view reply, search_reading how,
                                                        std::vector<resp::node>& room) {
    room.assign(reply.node(), reply.node() + reply.node()->span);
    auto all = listed_hits(reply_view{reply.bytes(), room.data()}, true);
    if (!all) return all;
    bool nearest_first = false;
    for (search::hit<reply_view>& hit : all->hits) {
        nearest_first |= rename_fields(hit.document, how.has_members, room);
        hit.distance = distance_in(hit.document);
        if (how.is_map) continue;
        if (const reply_view json = resp::field(hit.document, "$"); !json.is_null()) hit.document = json;
    }
    if (nearest_first) std::ranges::stable_sort(all->hits, {}, rank_of);
    return all;
}

error detail::error_in_hit(std::int64_t nth, const error& why) {
    return error{why.which(), "hit " + std::to_string(nth) + ": " + why.text()};
}

result<search::found_keys> reply_to<search::found_keys>::from(reply_view v) {
    auto all = listed_hits(v, false);
    if (!all) return std::move(all).error();
    search::found_keys found{.total = all->total};
    for (search::hit<reply_view>& hit : all->hits) found.keys.push_back(std::move(hit.key));
    return found;
}

}  // namespace valkeyxx
