// The codecs of vectors of bytes.
#include <valkeyxx/detail/codec_hook.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx {
namespace {

template <class Byte>
std::string_view text_of_bytes(const std::vector<Byte>& bytes) noexcept {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

template <class Byte>
std::vector<Byte> bytes_of_text(std::string_view text) {
    const auto* const first = reinterpret_cast<const Byte*>(text.data());
    return std::vector<Byte>(first, first + text.size());
}

}  // namespace

std::string_view codec<std::vector<std::uint8_t>>::encode(const std::vector<std::uint8_t>& bytes) noexcept {
    return text_of_bytes(bytes);
}

result<std::vector<std::uint8_t>> codec<std::vector<std::uint8_t>>::decode(std::string_view text) {
    return bytes_of_text<std::uint8_t>(text);
}

std::string_view codec<std::vector<std::byte>>::encode(const std::vector<std::byte>& bytes) noexcept {
    return text_of_bytes(bytes);
}

result<std::vector<std::byte>> codec<std::vector<std::byte>>::decode(std::string_view text) {
    return bytes_of_text<std::byte>(text);
}

}  // namespace valkeyxx
