// Reads replies in a notation without sizes. In RESP, most changes to an input would only make a size wrong, and never
// reach the code behind the decoder.
//
//   [$master`:77`[]]     ROLE of a primary: an array of a bulk string, an integer and an empty array
//
// A scalar is its type in RESP (one of + - : $ , # _ ( =), its text, and a backquote. [ opens an array, { a map, ~ a
// set and > a push; ] closes any of them, and so does the end of the input. Other bytes between values are ignored.
#pragma once

#include <string_view>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::fuzz {

/// The replies of the input, up to the first one that the decoder refuses.
std::vector<value> read_replies(std::string_view input);

/// The first of them; null if there is none.
value read_reply(std::string_view input);

}  // namespace valkeyxx::fuzz
