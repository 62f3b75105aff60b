// RESP: the decoder, the skipper and the printers. The first byte says where the rest is cut in two.
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "fuzz/target.hpp"
#include "resp/decoder.hpp"
#include "resp/skipper.hpp"

#include <valkeyxx/print.hpp>

namespace valkeyxx::decoder_fuzz {
namespace {

using fuzz::require;
using status = resp::decoder::status;

// Small limits, so that the fuzzer reaches them.
constexpr resp::limits tight{
    .max_depth = 8, .max_bulk_bytes = 1000, .max_elements = 100, .max_reply_bytes = 3000, .max_line_bytes = 100};

void print(reply_view reply) {
    const value copy{reply};
    require(copy.view() == reply, "a copy equals the reply");
    const std::string json = to_json(reply);
    require(fuzz::is_one_line(json), "JSON is one line without control characters");
    require(to_json(copy) == json && to_cli_text(copy) == to_cli_text(reply) && to_raw_text(copy) == to_raw_text(reply),
            "a copy prints like the reply");
}

void judge(std::string_view wire, std::size_t cut, resp::limits limits) {
    resp::decoder whole{limits};
    const status verdict = whole.parse(wire);

    resp::decoder pieces{limits};
    std::vector<char> piece(wire.begin(), wire.begin() + cut);
    status last = pieces.parse({piece.data(), piece.size()});
    if (last == status::need_more) {
        piece = std::vector<char>{};  // nothing of it may be looked at again
        last = pieces.parse(wire);
    }
    switch (verdict) {
        case status::ready:
            require(last == status::ready && pieces.consumed() == whole.consumed() && pieces.reply() == whole.reply(),
                    "a reply in pieces is the same");
            break;
        case status::need_more:
            require(last == status::need_more && whole.missing() > 0 && pieces.missing() > 0,
                    "an incomplete reply is incomplete in pieces");
            break;
        case status::bad:
            require(last != status::ready && !whole.problem().empty(), "a bad reply is not accepted in pieces");
            break;
    }
}

// The size of the reply; 0 if it is bad or incomplete.
std::size_t skip(std::string_view wire, std::size_t cut) {
    resp::skipper skipper;
    std::size_t skipped = skipper.take(wire.substr(0, cut));
    if (!skipper.over() && !skipper.is_bad()) skipped += skipper.take(wire.substr(skipped));
    return skipper.over() ? skipped : 0;
}

}  // namespace

void run(std::string_view input) {
    const std::size_t share = fuzz::take_byte(input);
    const std::size_t cut = input.size() * share / 255;
    judge(input, cut, {});
    judge(input, cut, tight);
    require(fuzz::is_one_line(to_line(input)), "to_line() leaves no control characters");

    const std::size_t skipped = skip(input, cut);
    resp::decoder decoder;
    if (decoder.parse(input) != status::ready) return;
    require(skipped == decoder.consumed(), "the skipper ends where the decoder does");
    print(decoder.reply());
}

}  // namespace valkeyxx::decoder_fuzz
