// Commands of the module valkey-search that create, describe and remove indexes.
//
//   ft_create("films", {.prefixes = {"film:"}},
//             {search::tag_field{"genre"}, search::vector_field{.name = "embedding", .dimensions = 384}})
//
// In a cluster, each command goes to the shard of the index's name, and the module involves the other shards.
// Source: https://valkey.io/commands/ft.create
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx::search {

/// Words, for words(), phrase() and prefix().
struct text_field {
    std::string name;      ///< in queries
    std::string source{};  ///< the field of a hash or the JSON path; empty: `name`, or `$.name`
    bool stemming = true;  ///< "run" finds "running"
};

/// A list of values that are compared as a whole, for tag(). Store it as one string with separators, also in JSON:
/// valkey-search does not read an array as a list.
struct tag_field {
    std::string name;
    std::string source{};
    char separator = ',';
    bool case_sensitive = false;
};

/// A number, for between() and its like.
struct numeric_field {
    std::string name;
    std::string source{};
};

/// With `euclidean`, valkey-search reports the square of the distance.
enum class metric : std::uint8_t { cosine, euclidean, inner_product };
/// valkey-search has only `float32`, and Kvrocks only `float64`.
enum class vector_type : std::uint8_t { float32, float64 };
/// `hnsw` is approximate and fast; `flat` compares with every vector.
enum class vector_algorithm : std::uint8_t { hnsw, flat };

/// A vector, for nearest().
struct vector_field {
    std::string name;
    std::string source{};
    exact<int> dimensions = 0;
    metric distance = metric::cosine;
    vector_type type = vector_type::float32;
    vector_algorithm algorithm = vector_algorithm::hnsw;
    exact<int> m = 0;                ///< HNSW: links of each vector. Here and below, 0 is the server's default
    exact<int> ef_construction = 0;  ///< HNSW: candidates that are examined for a new vector
    exact<int> ef_runtime = 0;       ///< HNSW: candidates that are examined for a query
};

/// A field that commands::ft_create() indexes. Its kind decides which filters can use it.
using index_field = std::variant<text_field, tag_field, numeric_field, vector_field>;

/// How the documents of an index are stored. `json` needs the JSON module.
enum class key_type : std::uint8_t { hash, json };

/// The keys that are the documents of an index.
struct indexed_keys {
    key_type type = key_type::hash;
    std::vector<std::string> prefixes{};  ///< empty: all keys of the type
};

/// An index, as one node sees it.
struct index_info {
    std::string name{};
    std::optional<std::int64_t> documents{};  ///< nullopt if the server does not tell
    std::optional<std::int64_t> failures{};   ///< how often a document could not be indexed
    bool backfilling = false;                 ///< it does not have all keys yet that are older than itself
};

}  // namespace valkeyxx::search

namespace valkeyxx::commands {

/// Creates an index. The server adds existing keys in the background. Errors: `server_error` if it exists. Throws
/// `exception` with `invalid_argument` for a field name that no query could use.
[[nodiscard]] command<void> ft_create(std::string_view index, const search::indexed_keys& keys,
                                      const std::vector<search::index_field>& fields);

/// Removes an index, but not its documents. Errors: `server_error` if it is missing.
[[nodiscard]] command<void> ft_dropindex(std::string_view index);

/// Errors: `server_error` if the index does not exist.
[[nodiscard]] command<search::index_info> ft_info(std::string_view index);

/// Returns the names of all indexes.
[[nodiscard]] command<std::vector<std::string>> ft_list();

}  // namespace valkeyxx::commands

template <>
struct valkeyxx::reply_to<valkeyxx::search::index_info> {
    static result<search::index_info> from(reply_view v);
};
