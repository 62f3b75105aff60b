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
    std::string_view in_brackets{};          ///< as written; empty after a dot
};

/// The steps after the `$` with which `path` begins. They refer to `path`. Wrong syntax is left to the server.
std::vector<json_step> json_steps(std::string_view path);

/// Whether `earlier` may select a value that contains the place of `later`. In doubt, true.
bool may_select_parent(std::span<const json_step> earlier, std::span<const json_step> later);

/// Whether JSON.SET at `later` fails after `json` was written at `earlier`, whatever the document was. In doubt, false.
bool surely_removes_path(std::span<const json_step> earlier, std::string_view json, std::span<const json_step> later);

/// Does to the text `document` what JSON.SET does, if the path has only single names and indexes, wildcards and filters
/// such as `[?(@.id==7)]`, and there is a place for it everywhere. Otherwise returns false.
bool set_in_text(std::string& document, std::span<const json_step> path, std::string_view json);

}  // namespace valkeyxx::detail
