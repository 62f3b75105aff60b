// Encodes FT.SEARCH, and finds the hits in its reply.
#include <valkeyxx/modules/search.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "command_core/module_table.hpp"
#include "commands/arguments.hpp"
#include "commands/modules/syntax.hpp"
#include "resp/field.hpp"
#include "resp/request_words.hpp"

namespace valkeyxx {
namespace {

// Servers return the distance as a field, with these around the name of the vector field.
constexpr std::string_view before_distance = "__";
constexpr std::string_view after_distance = "_score";

std::size_t hash_of(std::string_view field) noexcept {
    return std::hash<std::string_view>{}(field) | 1U;  // 0 stands for no field
}

// Without a vector field in the hint, each name of this form counts.
bool is_distance(std::string_view name, detail::reply_hint hint) {
    if (!name.starts_with(before_distance) || !name.ends_with(after_distance)) return false;
    name.remove_suffix(after_distance.size());
    name.remove_prefix(std::min(name.size(), before_distance.size()));
    return hint.vector_field == 0 || hint.vector_field == hash_of(name);
}

std::string query_text(const search::query& what) {
    std::string text{what.among.text()};
    if (what.vector_field.empty()) return text;
    text.append("=>[KNN ").append(std::to_string(what.count));
    text.append(" @").append(detail::checked_field(what.vector_field)).append(" $vector");
    if (what.ef_runtime != 0) text.append(" EF_RUNTIME ").append(std::to_string(what.ef_runtime));
    return text + ']';
}

// For a request of detail::ft_search().
template <bool ByVector>
detail::reply_hint hint_of_search(std::string_view request) {
    if (request.empty()) return {};  // the command was moved from
    // With a field to sort by: FT.SEARCH index query SORTBY field order LIMIT offset
    std::array<std::string_view, 8> words{};
    std::size_t at = 0;
    resp::read_header(request, at);
    for (std::string_view& word : words) word = at < request.size() ? resp::read_word(request, at) : "";
    detail::reply_hint hint;
    if (ByVector) {  // the query ends with the KNN clause of query_text()
        const std::string_view rest = words[2].substr(words[2].rfind('@') + 1);
        hint.vector_field = hash_of(rest.substr(0, rest.find(' ')));
    }
    if (words[3] == "SORTBY" && words[7] == "0") hint.sort_field = hash_of(words[4]);
    return hint;
}

// RediSearch orders by distance only with a SORTBY that valkey-search refuses, so the decoder sorts.
detail::reply_hint hint_to_sort_by_distance(std::string_view request) {
    detail::reply_hint hint = hint_of_search<true>(request);
    hint.nearest_first = !request.empty();
    return hint;
}

template <auto Hint>
const listed_command& search_with() noexcept {
    static const listed_command entry = [] {
        listed_command made = info_of(module_id("FT.SEARCH"));
        made.hint = Hint;
        return made;
    }();
    return entry;
}

// valkey-search looks for the field to sort by under its name in the index, and leaves the order as it is if the hashes
// have it under another one. Documents without the field come last, so the first page tells.
bool is_unsorted(const search::results<reply_view>& found, detail::reply_hint hint) {
    if (hint.sort_field == 0 || found.total < 2 || found.hits.empty()) return false;
    return std::ranges::none_of(found.hits, [hint](const search::hit<reply_view>& hit) {
        for (auto it = hit.document.begin(); it != hit.document.end(); ++it) {
            const std::string_view name = (*it++).text();
            if (name == "$" || hash_of(name) == hint.sort_field) return true;  // JSON documents are sorted in any case
        }
        return false;
    });
}

// `fields` has an even size.
std::optional<double> distance_in(reply_view fields, detail::reply_hint hint) {
    for (auto it = fields.begin(); it != fields.end(); ++it) {
        if (!is_distance((*it++).text(), hint)) continue;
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
    // It warns after its timeout, if a prefix has too many words, and if it has run out of memory.
    if (const reply_view warnings = is_map ? resp::field(reply, "warning") : reply_view{};
        warnings.is_aggregate() && !warnings.empty()) {
        return error{errc::unexpected_reply, "the search may lack hits, so narrow it or raise the server's limit: " +
                                                 std::string{warnings[0].text()}};
    }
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

// Removes `$.` from the names of fields, unless another field has the rest as its name. Their nodes are in `room`.
void name_as_members(reply_view fields, std::vector<resp::node>& room) {
    for (auto it = fields.begin(); it != fields.end(); ++it) {
        const reply_view name = *it++;
        if (!name.text().starts_with("$.") || !resp::field(fields, name.text().substr(2)).is_null()) continue;
        resp::node& node = room[static_cast<std::size_t>(name.node() - room.data())];
        node.at += 2;
        node.size -= 2;
    }
}

}  // namespace

encoded_command detail::ft_search(std::string_view index, const search::query& what, const search::options& how,
                                  bool only_keys) {
    const bool by_vector = !what.vector_field.empty();
    const std::int64_t limit = how.limit.value_or(by_vector ? std::int64_t{what.count} : 10);
    if (how.offset < 0 || limit < 0 || how.timeout.count() < 0) {
        refuse("the offset, limit and timeout of a search must not be negative");
    }
    const std::string distance = std::string{before_distance}.append(what.vector_field).append(after_distance);
    const bool by_distance = by_vector && how.sort_by == distance;
    if (!how.sort_by.empty() && !by_distance && (only_keys || !how.fields.empty())) {
        refuse("valkey-search may ignore sort_by unless it returns whole documents: use ft_search() without `fields`");
    }
    const std::string text = query_text(what);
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
    add_if_set(args, "TIMEOUT", detail::milliseconds_of(how.timeout));
    if (by_vector) args << "PARAMS" << 2 << "vector" << what.vector << "DIALECT" << 2;
    args.when(how.all_shards, "ALLSHARDS");  // last: see routing/retry/all_shards_option.hpp
    encoded_command request = by_first(module_id("FT.SEARCH"), args).encoded();
    if (!how.sort_by.empty()) {
        request.describe_by(by_vector ? search_with<hint_of_search<true>>() : search_with<hint_of_search<false>>());
    } else if (by_vector) {
        request.describe_by(search_with<hint_to_sort_by_distance>());
    }
    return request;
}

result<search::results<reply_view>> detail::search_hits(reply_view reply, search_reading how,
                                                        std::vector<resp::node>& room) {
    if (how.has_members) {
        room.assign(reply.node(), reply.node() + reply.node()->span);
        reply = reply_view{reply.bytes(), room.data()};
    }
    auto all = listed_hits(reply, true);
    if (!all) return all;
    if (is_unsorted(*all, how.hint)) {
        return error{
            errc::unexpected_reply,
            "the hits are not sorted, since none has the field of sort_by: no matching document has it, or its "
            "`name` is not its `source`, by which valkey-search cannot sort hashes"};
    }
    for (search::hit<reply_view>& hit : all->hits) {
        hit.distance = distance_in(hit.document, how.hint);
        if (how.has_members) name_as_members(hit.document, room);
        if (how.is_map) continue;
        if (const reply_view json = resp::field(hit.document, "$"); !json.is_null()) hit.document = json;
    }
    if (how.hint.nearest_first) std::ranges::stable_sort(all->hits, {}, rank_of);
    return all;
}

error detail::error_in_hit(std::size_t nth, const error& why) {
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
