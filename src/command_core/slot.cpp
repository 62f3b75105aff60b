#include <valkeyxx/slot.hpp>

#if defined(__x86_64__)
#    include <cpuid.h>
#endif

#include "command_core/crc16.hpp"
#include "command_core/crc16_multiplied.hpp"

namespace valkeyxx {

#if defined(__x86_64__)
namespace {

// __builtin_cpu_supports() would need a part of the compiler's run-time library that not all toolchains have.
bool processor_multiplies() noexcept {
    unsigned unused = 0;
    unsigned features = 0;
    constexpr unsigned needed = bit_PCLMUL | bit_SSE4_1;
    return __get_cpuid(1, &unused, &unused, &features, &unused) != 0 && (features & needed) == needed;
}

}  // namespace

const bool detail::can_multiply = processor_multiplies();
#else
const bool detail::can_multiply = false;
#endif

namespace {

std::uint16_t slot_of_crc(std::uint16_t crc) noexcept {
    return static_cast<std::uint16_t>(crc & (slot_count - 1U));
}

[[gnu::noinline]] VALKEYXX_MULTIPLIES std::uint16_t multiplied_slot_of_tag(std::string_view key) noexcept {
    const std::string_view tag = hash_tag(key);
    const auto crc = detail::crc16_multiplied(tag);
    return slot_of_crc(crc ? *crc : detail::crc16_sliced(tag));
}

VALKEYXX_MULTIPLIES std::uint16_t multiplied_slot(std::string_view key) noexcept {
    const auto without_tag = detail::crc16_multiplied(key);
    return without_tag ? slot_of_crc(*without_tag) : multiplied_slot_of_tag(key);
}

[[gnu::noinline]] std::uint16_t sliced_slot(std::string_view key) noexcept {
    return slot_of_crc(detail::crc16_sliced(hash_tag(key)));
}

}  // namespace

std::string_view hash_tag(std::string_view key) noexcept {
    const auto open = key.find('{');
    if (open == std::string_view::npos) return key;
    const auto start = open + 1;
    const auto close = key.find('}', start);
    if (close == std::string_view::npos || close == start) return key;
    return key.substr(start, close - start);
}

std::uint16_t key_slot(std::string_view key) noexcept {
    return detail::can_multiply ? multiplied_slot(key) : sliced_slot(key);
}

}  // namespace valkeyxx
