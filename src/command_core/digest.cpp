#include "command_core/digest.hpp"

#include <boost/uuid/detail/sha1.hpp>

namespace valkeyxx {

std::string sha1_of(std::string_view text) {
    boost::uuids::detail::sha1 hash;
    hash.process_bytes(text.data(), text.size());
    boost::uuids::detail::sha1::digest_type digest;
    hash.get_digest(digest);
    // The elements are words, in later versions of Boost bytes.
    std::string out;
    constexpr std::string_view hex = "0123456789abcdef";
    for (const auto part : digest) {
        for (int shift = static_cast<int>(sizeof part) * 8 - 4; shift >= 0; shift -= 4) {
            out += hex[(part >> shift) & 0xFU];
        }
    }
    return out;
}

}  // namespace valkeyxx
