#include "patterns/common/names.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <system_error>

#include "base/hex.hpp"
#include "io/system/system.hpp"
#include "routing/slot_tag.hpp"

#include <valkeyxx/detail/after_fork.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::patterns {
namespace {

void draw_from_system(std::span<std::uint64_t> numbers) {
    if (const auto failure =
            io::system::fill_randomly({reinterpret_cast<unsigned char*>(numbers.data()), numbers.size_bytes()})) {
        throw std::system_error{failure, "cannot get random numbers from the system"};
    }
}

}  // namespace

std::string key_beside(std::string_view key, std::string_view suffix) {
    const std::string name{key};
    if (hash_tag(key).size() != key.size()) return (name + ':').append(suffix);
    const bool can_be_tag = !key.empty() && !key.contains('}');
    return ('{' + (can_be_tag ? name : routing::slot_tag(key_slot(key))) + "}:").append(suffix) + ':' + name;
}

std::string random_token() {
    std::array<std::uint64_t, 2> numbers{};
    draw_from_system(numbers);
    return base::hex_of_all(numbers);
}

std::uint64_t random_number() {
    thread_local constinit std::array<std::uint64_t, 32> stock{};  // the most that getentropy() gives
    thread_local constinit std::size_t left = 0;
    // The stock of a child is also that of its parent.
    if (const bool is_child = detail::is_forked_child(); is_child || left == 0) {
        const std::size_t wanted = is_child ? 1 : stock.size();
        draw_from_system(std::span{stock}.first(wanted));
        left = wanted;
    }
    return stock[--left];
}

}  // namespace valkeyxx::patterns
