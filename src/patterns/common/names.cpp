#include "patterns/common/names.hpp"

#include <array>
#include <system_error>

#include "base/hex.hpp"
#include "io/system/system.hpp"
#include "routing/slot_tag.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::patterns {

std::string key_beside(std::string_view key, std::string_view suffix) {
    const std::string name{key};
    if (hash_tag(key).size() != key.size()) return (name + ':').append(suffix);
    const bool can_be_tag = !key.empty() && !key.contains('}');
    return ('{' + (can_be_tag ? name : routing::slot_tag(key_slot(key))) + "}:").append(suffix) + ':' + name;
}

std::string random_token() {
    std::array<unsigned char, 16> bytes{};
    if (const auto failure = io::system::fill_randomly(bytes)) {
        throw std::system_error{failure, "cannot get random numbers from the system"};
    }
    return base::hex_of_all(bytes);
}

}  // namespace valkeyxx::patterns
