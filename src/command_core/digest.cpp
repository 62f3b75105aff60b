#include "command_core/digest.hpp"

#include <boost/uuid/detail/sha1.hpp>

#include "base/hex.hpp"

namespace valkeyxx {

std::string sha1_of(std::string_view text) {
    boost::uuids::detail::sha1 hash;
    hash.process_bytes(text.data(), text.size());
    boost::uuids::detail::sha1::digest_type digest;
    hash.get_digest(digest);
    // The elements are words, in later versions of Boost bytes.
    return base::hex_of_all(digest);
}

}  // namespace valkeyxx
