// Commands of the module valkey-search: finds hashes and JSON documents by their words, tags, numbers and vectors.
//
//   auto found = cluster.execute(ft_search<film>("films", search::nearest("embedding", vector, 5)));
//   for (const auto& hit : found.hits) std::cout << hit.key << ' ' << hit.document.title << '\n';
//
// Source: https://valkey.io/commands/ft.search
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/commands/sort_order.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/hinted_reply.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/modules/search_index.hpp>  // IWYU pragma: export
#include <valkeyxx/modules/search_query.hpp>  // IWYU pragma: export
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::search {

/// For commands::ft_search() and commands::ft_search_keys().
struct options {
    /// To return; empty: all, or the whole JSON document. A member of a JSON document that is not indexed needs its
    /// path, `$.title`. A map has it under that path, and a structure in its member `title`.
    std::vector<std::string> fields{};
    /// A field, only for whole documents; empty: the nearest first, or no order. With nearest("v", ...), RediSearch
    /// needs "__v_score" here for `offset`, `limit` and ft_search_keys(). valkey-search 1.2.1 refuses it.
    std::string sort_by{};
    commands::sort_order order = commands::sort_order::ascending;
    exact<std::int64_t> offset = 0;              ///< hits to skip
    std::optional<exact<std::int64_t>> limit{};  ///< hits to return; by default 10, or the count of nearest()
    time_span timeout = {};                      ///< after which the server gives up; 0: its default
    /// Fail if a shard fails or the time is up. With false, valkey-search by default returns the hits that it has,
    /// without saying so. For other servers, which refuse the option, set false: see docs/modules.md.
    bool all_shards = true;
};

/// A document that matches, and the key that stores it.
template <class Document>
struct hit {
    std::string key;
    std::optional<double> distance;  ///< with nearest(), if the server tells; smaller is nearer
    Document document;
};

/// The reply of commands::ft_search(): one page of the matches.
template <class Document>
struct results {
    std::int64_t total = 0;  ///< all matches, also those outside of `offset` and `limit`
    std::vector<hit<Document>> hits{};
};

/// The reply of commands::ft_search_keys().
struct found_keys {
    std::int64_t total = 0;  ///< all matches, also those outside of `offset` and `limit`
    std::vector<std::string> keys{};
};

}  // namespace valkeyxx::search

namespace valkeyxx::detail {

encoded_command ft_search(std::string_view index, const search::query& what, const search::options& how,
                          bool only_keys);

/// How the hits are read.
struct search_reading {
    bool is_map = false;       ///< otherwise a whole JSON document is read from its text
    bool has_members = false;  ///< a described structure: names lose a leading `$.`
    reply_hint hint{};
};

/// A document is its names and values, or JSON text. It may refer to `room`.
result<search::results<reply_view>> search_hits(reply_view reply, search_reading how, std::vector<resp::node>& room);

/// Says which hit could not be decoded.
error error_in_hit(std::size_t nth, const error& why);

template <class Document>
struct hinted_reply<search::results<Document>> {
    static result<search::results<Document>> from(reply_view v, reply_hint hint) {
        constexpr bool is_map = requires { typename Document::mapped_type; };
        constexpr bool has_members = requires { typename reply_to<Document>::by_name; };
        std::vector<resp::node> room;
        auto found = search_hits(v, {.is_map = is_map, .has_members = has_members, .hint = hint}, room);
        if (!found) return std::move(found).error();
        search::results<Document> all{.total = found->total};
        all.hits.reserve(found->hits.size());
        for (search::hit<reply_view>& hit : found->hits) {
            auto document = decode<Document>(hit.document);
            if (!document) return error_in_hit(all.hits.size() + 1, document.error());
            all.hits.push_back({std::move(hit.key), hit.distance, *std::move(document)});
        }
        return all;
    }
};

}  // namespace valkeyxx::detail

namespace valkeyxx::commands {

/// Returns the documents that match. A `Document` is read from the names and values of the fields, as a map or a
/// described structure is. For a whole JSON document it is read from the JSON text, which a map has under `$`.
/// With nearest() and without `sort_by`, it sorts the hits by distance; `raw`, scripts and decode() do not. Throws
/// `exception` with `invalid_argument` for `sort_by` together with `fields`, unless it names the distance.
/// Errors: `unexpected_reply` if the server warns that hits may be missing, or if it has evidently ignored `sort_by`.
/// Later commands on the connection wait for the search, so give a slow one apart().
template <class Document = std::map<std::string, std::string>>
[[nodiscard]] command<search::results<Document>> ft_search(std::string_view index, const search::query& what,
                                                           const search::options& how = {}) {
    return command<search::results<Document>>{detail::ft_search(index, what, how, false)};
}

/// Returns only their keys. Ignores `options::fields`, and refuses any `sort_by` but the distance.
[[nodiscard]] inline command<search::found_keys> ft_search_keys(std::string_view index, const search::query& what,
                                                                const search::options& how = {}) {
    return command<search::found_keys>{detail::ft_search(index, what, how, true)};
}

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <class Document>
struct reply_to<search::results<Document>> {
    static_assert(!detail::uses_positions<Document>,
                  "a document has names and values: use BOOST_DESCRIBE_STRUCT, and include <valkeyxx/structures.hpp>");
    using built_in = search::results<Document>;
    using parts = std::tuple<Document>;
    static result<search::results<Document>> from(reply_view v) { return detail::hinted_reply<built_in>::from(v, {}); }
};

template <>
struct reply_to<search::found_keys> {
    static result<search::found_keys> from(reply_view v);
};

}  // namespace valkeyxx
