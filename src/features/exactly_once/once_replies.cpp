#include "features/exactly_once/once_replies.hpp"

#include <algorithm>
#include <cstdint>

#include "command_core/module_table.hpp"
#include "features/exactly_once/once_script.hpp"
#include "resp/encoder.hpp"
#include "routing/retry/needed_version.hpp"

namespace valkeyxx::features {
namespace {

// How the reply of a command in RESP3 differs from that in RESP2.
enum class shape : std::uint8_t {
    carried,  // Lua carries it in RESP3
    counter,  // the same, but an integer with more than 53 bits arrives as a string
    same,
    set,
    map,
    maps,         // an array of them
    streams,      // a map instead of an array of pairs
    stream_info,  // a map, in which "groups" and "consumers" are arrays of such maps
    scores,       // an array of doubles
    positions,    // an array of arrays of doubles
    places,       // an array of arrays, whose last element may be an array of doubles
};

shape shape_of(command_id id) noexcept {
    switch (id) {
        case command_id::incr:
        case command_id::incrby:
        case command_id::decr:
        case command_id::decrby:
        case command_id::hincrby:
            return shape::counter;
        case command_id::geohash:
        case command_id::hgetdel:
        case command_id::hgetex:
        case command_id::hmget:
        case command_id::lpos:
        case command_id::mget:
        case command_id::sort:
        case command_id::sort_ro:
        case command_id::xautoclaim:
        case command_id::xclaim:
        case command_id::xpending:
            return shape::same;
        case command_id::sdiff:
        case command_id::sinter:
        case command_id::smembers:
        case command_id::spop:
        case command_id::sunion:
            return shape::set;
        case command_id::hgetall:
        case command_id::lcs:
            return shape::map;
        case command_id::xinfo_consumers:
        case command_id::xinfo_groups:
            return shape::maps;
        case command_id::xread:
        case command_id::xreadgroup:
            return shape::streams;
        case command_id::xinfo_stream:
            return shape::stream_info;
        case command_id::zmscore:
            return shape::scores;
        case command_id::geopos:
            return shape::positions;
        case command_id::georadius:
        case command_id::georadius_ro:
        case command_id::georadiusbymember:
        case command_id::georadiusbymember_ro:
        case command_id::geosearch:
            return shape::places;
        default:
            // Modules differ in what they send in RESP3, so their replies stay those of RESP2.
            return is_module_id(id) ? shape::same : shape::carried;
    }
}

// A record of an earlier version may have the types of RESP3 already.
bool changes(shape how, reply_view reply, int protocol) noexcept {
    if (how == shape::counter) return reply.kind() == value_kind::bulk_string;
    return protocol == 3 && how != shape::carried && how != shape::same && reply.kind() == value_kind::array;
}

class copier {
  public:
    explicit copier(std::vector<resp::node>& into) noexcept : into_{into} {}

    void unchanged(reply_view v) { into_.insert(into_.end(), v.node(), v.node() + v.node()->span); }

    void changed(shape how, reply_view v) {
        switch (how) {
            case shape::counter:
                return as(value_kind::integer, v);
            case shape::set:
                return as(value_kind::set, v);
            case shape::map:
                return map(v);
            case shape::maps:
                return each(v, value_kind::array, [this](reply_view element) { map(element); });
            case shape::streams:
                return streams(v);
            case shape::stream_info:
                return stream_info(v, 2);
            case shape::scores:
                return doubles(v, 1);
            case shape::positions:
                return doubles(v, 2);
            case shape::places:
                return doubles(v, 3);
            case shape::carried:
            case shape::same:
                return unchanged(v);
        }
    }

    // Copies an aggregate as one of this kind. `copy` adds its elements.
    template <class Copy>
    void each(reply_view v, value_kind kind, Copy copy) {
        const std::size_t at = into_.size();
        into_.push_back(*v.node());
        for (const reply_view element : v) copy(element);
        into_[at].kind = kind;
        into_[at].span = static_cast<std::uint32_t>(into_.size() - at);
    }

  private:
    static bool has_pairs(reply_view v) noexcept { return v.kind() == value_kind::array && v.size() % 2 == 0; }

    void as(value_kind kind, reply_view v) {
        const std::size_t at = into_.size();
        unchanged(v);
        into_[at].kind = kind;
    }
    void map(reply_view v) { as(has_pairs(v) ? value_kind::map : v.kind(), v); }

    void doubles(reply_view v, int depth) {
        if (depth == 0) return as(v.kind() == value_kind::bulk_string ? value_kind::real : v.kind(), v);
        each(v, v.kind(), [this, depth](reply_view element) { doubles(element, depth - 1); });
    }

    void streams(reply_view v) {
        if (!std::all_of(v.begin(), v.end(), [](reply_view pair) { return pair.size() == 2; })) return unchanged(v);
        const std::size_t at = into_.size();
        each(v, value_kind::map, [this](reply_view pair) {
            for (const reply_view half : pair) unchanged(half);
        });
        into_[at].size *= 2;
    }

    void stream_info(reply_view v, int levels_below) {
        if (!has_pairs(v)) return unchanged(v);
        bool has_maps = false;
        each(v, value_kind::map, [&](reply_view element) {
            if (has_maps && levels_below != 0) {
                each(element, element.kind(), [&](reply_view inner) { stream_info(inner, levels_below - 1); });
            } else {
                unchanged(element);
            }
            has_maps = element.text() == "groups" || element.text() == "consumers";
        });
    }

    std::vector<resp::node>& into_;
};

}  // namespace

bool runs_with_resp2(command_id command) noexcept {
    const shape how = shape_of(command);
    return how != shape::carried && how != shape::counter;
}

reply_view as_from_commands(std::span<const command_id> commands, bool several, reply_view replies, int protocol,
                            std::vector<resp::node>& room) {
    copier out{room};
    room.clear();
    if (!several) {
        const shape how = shape_of(commands.front());
        if (!changes(how, replies, protocol)) return replies;
        out.changed(how, replies);
        return {replies.bytes(), room.data()};
    }
    if (replies.size() != commands.size()) return replies;  // the caller reports that
    auto command = commands.begin();
    const auto differs = [&](reply_view reply) { return changes(shape_of(*command++), reply, protocol); };
    if (std::none_of(replies.begin(), replies.end(), differs)) return replies;
    command = commands.begin();
    out.each(replies, replies.kind(), [&](reply_view reply) {
        const shape how = shape_of(*command++);
        out.changed(changes(how, reply, protocol) ? how : shape::same, reply);
    });
    return {replies.bytes(), room.data()};
}

// A double takes at least 4 bytes in RESP3, and up to 17 in a record.
std::size_t most_packed(const reply_limits& limits) noexcept {
    return 5 * limits.bytes;
}

std::size_t wire_size(reply_view reply) noexcept {
    std::size_t size = 0;
    for (const resp::node& n : std::span{reply.node(), reply.node()->span}) {
        size += n.kind >= value_kind::array         ? resp::count_size(n.kind == value_kind::map ? n.size / 2 : n.size)
                : n.kind == value_kind::bulk_string ? resp::bulk_size(n.size)
                                                    : std::size_t{n.size} + 3;
    }
    return size;
}

std::optional<error> failure_in_group(std::string_view request, reply_view reply, const reply_limits& limits) {
    if (reply.is_error() && !is_size_error(reply.text())) return routing::read_error_to(request, reply.text());
    if (!reply.is_error() && reply.node()->span <= limits.values && wire_size(reply) <= limits.bytes)
        return std::nullopt;
    return error{errc::protocol_error,
                 "the reply is above the client's limits (config::max_reply_bytes, max_reply_values)"};
}

}  // namespace valkeyxx::features
