// Commands of the group "geo": members of a sorted set with geographic positions, which are accurate to about half a
// metre.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// A position in degrees.
struct geo_point {
    double longitude = 0;  ///< -180 to 180
    double latitude = 0;   ///< -85.05112878 to 85.05112878
};

/// A member and its position.
struct geo_member {
    std::string_view member;
    geo_point at;
};

/// The unit of distances.
enum class geo_unit : std::uint8_t { meters, kilometers, miles, feet };

/// Which members GEOADD adds or updates.
enum class geoadd_if : std::uint8_t { always, exists, does_not_exist };

/// Options of GEOADD.
struct geoadd_options {
    geoadd_if condition = geoadd_if::always;  ///< applies to each member
    bool count_changed = false;               ///< also count members that were moved (CH)
};

/// Adds members with their positions, or moves existing ones, and returns how many were added. Errors: ERR if a
/// position is invalid; nothing is added then. Example: `geoadd("k", {{"Palermo", {.longitude = 13.361389, .latitude =
/// 38.115556}}})`
/// Source: https://valkey.io/commands/geoadd
[[nodiscard]] command<std::int64_t> geoadd(std::string_view key, const std::vector<geo_member>& members,
                                           geoadd_options options = {});
void geoadd(std::string_view, double, double, std::string_view) = delete;  // write geoadd(key, {{member, place}})

/// Returns the distance between two members; nullopt if one of them does not exist. The error is up to 0.5 %, since the
/// Earth is assumed to be a sphere.
/// Source: https://valkey.io/commands/geodist
[[nodiscard]] command<std::optional<double>> geodist(std::string_view key, const argument& first,
                                                     const argument& second, geo_unit unit = geo_unit::meters);

/// Returns the positions of members as Geohash strings of 11 characters; nullopt for each member that does not exist.
/// Source: https://valkey.io/commands/geohash
[[nodiscard]] command<std::vector<std::optional<std::string>>> geohash(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> geohash(std::string_view key, const argument& member,
                                                                       const More&... more) {
    return geohash(key, std::array{member, argument{more}...});
}

/// Returns the positions of members; nullopt for each member that does not exist.
/// Source: https://valkey.io/commands/geopos
[[nodiscard]] command<std::vector<std::optional<geo_point>>> geopos(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<geo_point>>> geopos(std::string_view key, const argument& member,
                                                                    const More&... more) {
    return geopos(key, std::array{member, argument{more}...});
}

/// The center of a search. Created by the functions below; refers to the member's name.
struct geo_center {
    std::string_view member = {};
    std::optional<geo_point> point = {};
};
/// The position of a member. The search fails with ERR if the member does not exist, but returns nothing if the key
/// does not exist.
[[nodiscard]] constexpr geo_center around(std::string_view member) noexcept {
    return {.member = member, .point = {}};
}
/// A position.
[[nodiscard]] constexpr geo_center around(geo_point point) noexcept {
    return {.member = {}, .point = point};
}

/// The area of a search around its center. Created by the functions below.
struct geo_area {
    enum class shape : std::uint8_t { circle, box };
    shape form = shape::circle;
    double width = 0;  ///< for a circle, its radius
    double height = 0;
    geo_unit unit = geo_unit::meters;
};
/// Everything within the radius.
[[nodiscard]] constexpr geo_area circle(exact<double> radius, geo_unit unit) noexcept {
    return {.form = geo_area::shape::circle, .width = radius, .height = 0, .unit = unit};
}
/// A box of this width (west to east) and height (south to north).
[[nodiscard]] constexpr geo_area box(exact<double> width, exact<double> height, geo_unit unit) noexcept {
    return {.form = geo_area::shape::box, .width = width, .height = height, .unit = unit};
}

/// A polygon with at least three corners. Its center is the mean of the corners on the sphere. The corners have to
/// remain valid until the command is created. Since Valkey 9.0.
struct geo_polygon {
    std::span<const geo_point> corners = {};
};

/// The order of the results by distance from the center.
enum class geo_order : std::uint8_t { any, nearest_first, farthest_first };

/// Options of searches.
struct geosearch_options {
    geo_order order = geo_order::any;
    /// The maximum number of results; by default all. Returns the nearest ones, unless `order` differs.
    std::optional<upper_limit<>> count = {};
    bool first_found = false;  ///< with `count`: return the first results that are found, which is faster (ANY)
};

/// Returns the members in an area; empty if there are none or the key does not exist. Example: `geosearch("k",
/// around({.longitude = 15, .latitude = 37}), circle(200, geo_unit::kilometers))`
/// Source: https://valkey.io/commands/geosearch
[[nodiscard]] command<std::vector<std::string>> geosearch(std::string_view key, geo_center center, geo_area area,
                                                          geosearch_options options = {});
/// The same for a polygon. Example: `geosearch("k", geo_polygon{corners})` with `std::array<geo_point, 4> corners`.
/// Since Valkey 9.0.
/// Source: https://valkey.io/commands/geosearch
[[nodiscard]] command<std::vector<std::string>> geosearch(std::string_view key, geo_polygon area,
                                                          geosearch_options options = {});

/// A result of a search with its details.
struct geo_found {
    std::string member;
    double distance = 0;    ///< from the center, in the unit of the area; in meters for a polygon
    std::int64_t hash = 0;  ///< the score in the sorted set: 52 bits that encode the position
    geo_point at = {};
};

/// GEOSEARCH with WITHDIST, WITHHASH and WITHCOORD: as geosearch, with the details of each member.
/// Source: https://valkey.io/commands/geosearch
[[nodiscard]] command<std::vector<geo_found>> geosearch_details(std::string_view key, geo_center center, geo_area area,
                                                                geosearch_options options = {});
[[nodiscard]] command<std::vector<geo_found>> geosearch_details(std::string_view key, geo_polygon area,
                                                                geosearch_options options = {});

/// Stores the members in an area, with their positions, in another key, and returns how many there are. Replaces an
/// existing destination. Errors: `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/geosearchstore
[[nodiscard]] command<std::int64_t> geosearchstore(std::string_view destination, std::string_view source,
                                                   geo_center center, geo_area area, geosearch_options options = {});
[[nodiscard]] command<std::int64_t> geosearchstore(std::string_view destination, std::string_view source,
                                                   geo_polygon area, geosearch_options options = {});

/// GEOSEARCHSTORE with STOREDIST: the same, but the scores are the distances, in the unit of the area (in meters for a
/// polygon).
/// Source: https://valkey.io/commands/geosearchstore
[[nodiscard]] command<std::int64_t> geosearchstore_distances(std::string_view destination, std::string_view source,
                                                             geo_center center, geo_area area,
                                                             geosearch_options options = {});
[[nodiscard]] command<std::int64_t> geosearchstore_distances(std::string_view destination, std::string_view source,
                                                             geo_polygon area, geosearch_options options = {});

/// Returns the members around a position. Deprecated: use geosearch.
/// Source: https://valkey.io/commands/georadius
[[nodiscard]] command<std::vector<std::string>> georadius(std::string_view key, geo_point center, exact<double> radius,
                                                          geo_unit unit, geosearch_options options = {});
/// As georadius, but replicas can run it. Deprecated: use geosearch.
/// Source: https://valkey.io/commands/georadius_ro
[[nodiscard]] command<std::vector<std::string>> georadius_ro(std::string_view key, geo_point center,
                                                             exact<double> radius, geo_unit unit,
                                                             geosearch_options options = {});
/// GEORADIUS with STORE: stores the members and their positions in another key of the same slot, and returns how many
/// there are. Deprecated: use geosearchstore.
/// Source: https://valkey.io/commands/georadius
[[nodiscard]] command<std::int64_t> georadius_store(std::string_view key, geo_point center, exact<double> radius,
                                                    geo_unit unit, std::string_view destination,
                                                    geosearch_options options = {});

/// Returns the members around another member. Deprecated: use geosearch.
/// Source: https://valkey.io/commands/georadiusbymember
[[nodiscard]] command<std::vector<std::string>> georadiusbymember(std::string_view key, std::string_view center,
                                                                  exact<double> radius, geo_unit unit,
                                                                  geosearch_options options = {});
/// As georadiusbymember, but replicas can run it. Deprecated: use geosearch.
/// Source: https://valkey.io/commands/georadiusbymember_ro
[[nodiscard]] command<std::vector<std::string>> georadiusbymember_ro(std::string_view key, std::string_view center,
                                                                     exact<double> radius, geo_unit unit,
                                                                     geosearch_options options = {});
/// GEORADIUSBYMEMBER with STORE: stores the members and their positions in another key of the same slot, and returns
/// how many there are. Deprecated: use geosearchstore.
/// Source: https://valkey.io/commands/georadiusbymember
[[nodiscard]] command<std::int64_t> georadiusbymember_store(std::string_view key, std::string_view center,
                                                            exact<double> radius, geo_unit unit,
                                                            std::string_view destination,
                                                            geosearch_options options = {});

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::geo_point> {
    static result<commands::geo_point> from(reply_view v);
};

template <>
struct reply_to<commands::geo_found> {
    static result<commands::geo_found> from(reply_view v);
};

}  // namespace valkeyxx
