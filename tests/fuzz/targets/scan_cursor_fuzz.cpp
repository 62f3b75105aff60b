// The cursor of a scan without its checksum, up to a line end. The scan then continues from there with the replies that
// follow, in the notation of reply_notation.hpp.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "features/scan/element_scan.hpp"
#include "features/scan/key_scan.hpp"
#include "features/scan/scan_cursor.hpp"
#include "fuzz/reply_notation.hpp"
#include "fuzz/target.hpp"

namespace valkeyxx::scan_cursor_fuzz {
namespace {

using features::scan_progress;
using fuzz::require;

constexpr std::uint32_t filter = 0xF;

// FNV-1a, which the fuzzer would not guess. Anyone who forges a cursor can compute it.
std::string with_checksum(std::string_view body) {
    std::uint32_t hash = 2166136261U;
    for (const char c : std::string{body} + '\xFF') hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
    std::string text = std::string{body} + '.';
    for (const unsigned shift : {24U, 16U, 8U, 0U}) text += fuzz::in_hex(static_cast<char>(hash >> shift));
    return text;
}

void read_back(const scan_progress& progress) {
    const std::string text = features::to_cursor(progress, filter);
    require(text.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.,-_~") ==
                std::string::npos,
            "a cursor needs no quoting");
    const auto again = features::read_cursor(text, filter);
    require(again && *again == progress, "a cursor is read as it was written");
    require(features::read_cursor(with_checksum(text.substr(0, text.rfind('.'))), filter).has_value(),
            "this target computes the checksum as the library does");
    require(!features::read_cursor(text, filter + 1), "a cursor is refused with other options");
}

std::shared_ptr<const shard_map> two_shards() {
    static const auto map = std::make_shared<const shard_map>(std::vector<shard_info>{
        {.primary = {.id = "a", .address = {.host = "a", .port = 1}}, .slots = {{0, 63}}},
        {.primary = {.id = "b", .address = {.host = "b", .port = 1}}, .slots = {{64, slot_count - 1}}}});
    return map;
}

// Each request gets the next reply.
void scan_keys(scan_progress from, std::span<const value> replies, bool one_server) {
    features::key_scan scan{{.unique = true, .one_server = one_server}, std::move(from)};
    for (int rounds = 0; rounds < 32 && !scan.finished(); ++rounds) {
        const std::size_t requests = scan.next_round(two_shards()).requests.size();
        if (requests > replies.size()) return;
        for (std::size_t i = 0; i < requests; ++i) {
            if (replies[i].view().is_error()) {
                scan.on_error(i, error{errc::server_error, std::string{replies[i].text()}});
            } else {
                scan.on_reply(i, replies[i]);
            }
        }
        replies = replies.subspan(requests);
        if (scan.end_round() || replies.empty()) break;
    }
    const auto again = features::read_cursor(features::to_cursor(scan.progress(), filter), filter);
    require(again && *again == scan.progress(), "a scan can be continued whatever servers have replied");
}

void scan_elements(std::span<const value> replies) {
    features::element_scan scan{{.command = command_id::sscan, .key = "k"}, [](reply_view) { return result<void>{}; }};
    for (const value& reply : replies) {
        if (scan.finished() || reply.view().is_error()) return;
        require(!scan.question().bytes().empty(), "an unfinished scan has a command");
        if (scan.on_reply(reply, {.host = "a", .port = 1})) return;
    }
}

}  // namespace

void run(std::string_view input) {
    const auto body = fuzz::take_until(input, '\n');
    static_cast<void>(features::read_cursor(body, filter));  // any result is allowed
    auto progress = features::read_cursor(with_checksum(body), filter);
    if (!progress) {
        require(progress.error() == errc::invalid_argument, "a cursor is refused with invalid_argument");
        return;
    }
    const auto replies = fuzz::read_replies(input);
    if (replies.empty()) {
        read_back(*progress);
        return;
    }
    scan_elements(replies);
    scan_keys(*std::move(progress), replies, replies.front().kind() == value_kind::verbatim_string);
}

}  // namespace valkeyxx::scan_cursor_fuzz
