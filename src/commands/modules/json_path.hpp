// How a write to one JSON path affects a later one, without knowing the stored document.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::detail {

struct json_step {
    enum class kind : std::uint8_t {
        member,    ///< of an object
        element,   ///< of an array
        wildcard,  ///< either
        filter,    ///< elements of an array; for any other value, that value itself
        descent,   ///< `..`: any number of levels
    };

    kind is;
    std::optional<std::string_view> name{};  ///< of a member; nullopt for several, or one with escapes
    std::optional<std::int64_t> index{};     ///< of an element; nullopt for several
    std::string_view condition{};            ///< of a filter
    std::string_view in_brackets{};          ///< as written; empty after a dot
};

/// The steps after the `$` with which `path` begins. They refer to `path`. Wrong syntax is left to the server.
std::vector<json_step> json_steps(std::string_view path);

/// Whether writing `json` at `earlier` may leave no place for a write at `later`, also by changing what its filter
/// selects. In doubt, true.
bool may_remove_path(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> later);

/// Whether JSON.SET at `later` then fails, whatever the document was. In doubt, false.
bool surely_removes_path(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> later);

/// The paths from the root in the condition of a filter, such as `$.limit`. Each must select a scalar.
std::vector<std::string_view> operands_in(std::string_view condition);

/// Whether writing `json` at `earlier` may leave no scalar at `operand`.
bool may_remove_operand(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> operand);

/// A path that selects the same values, but with which valkey-json writes nothing where `path` would fail after its
/// first name or index. It ignores errors after a step that can select several values, so `$.a.b` becomes
/// `$["a","a"].b`, and `$[0].b` becomes `$[0:1].b`.
std::string tolerant_path(std::string_view path);

/// Does to the text `document` what JSON.SET does, if the path has only single names and indexes, wildcards and filters
/// such as `[?(@.id==7)]`, and there is a place for it everywhere. Otherwise returns false.
bool set_in_text(std::string& document, std::span<const json_step> path, std::string_view json);

}  // namespace valkeyxx::detail
