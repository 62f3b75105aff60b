// Compression with zstd, around another codec. Values that were stored without it are still read. Link libzstd.
//
//   template <> struct vk::codec<order> : vk::zstd_codec<vk::nlohmann_json_codec<order>> {};
//
//   cluster.execute(set("page", vk::compressed{html}));                  // one value of any storable type
//   html = cluster.execute(get("page").as<vk::compressed<std::string>>()).value;
#pragma once

#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/codec.hpp>

namespace valkeyxx {

struct zstd_options {
    int level = 3;
    /// Shorter values are stored as they are, and so are those that would not become shorter.
    std::size_t min_bytes = 128;
    /// The longest value before compression. A longer one is neither written nor decompressed.
    std::size_t max_bytes = std::size_t{16} << 20U;
};

namespace detail {

inline bool is_zstd_frame(std::string_view bytes) noexcept {
    return bytes.starts_with("\x28\xB5\x2F\xFD");
}

inline error above_zstd_limit(errc code, std::size_t limit) {
    return error{code, "the value has more than " + std::to_string(limit) +
                           " bytes without compression: raise zstd_options::max_bytes"};
}

inline std::string zstd_compress(std::string_view plain, const zstd_options& options) {
    if (plain.size() > options.max_bytes) throw_error(above_zstd_limit(errc::invalid_argument, options.max_bytes));
    const bool may_stay = !is_zstd_frame(plain);  // readers would decompress it
    if (may_stay && plain.size() < options.min_bytes) return std::string{plain};
    std::string frame(ZSTD_compressBound(plain.size()), '\0');
    const std::size_t size = ZSTD_compress(frame.data(), frame.size(), plain.data(), plain.size(), options.level);
    // With enough room for the frame, only an allocation can fail.
    if (ZSTD_isError(size) != 0)
        throw_error(error{errc::out_of_memory, std::string{"zstd: "} + ZSTD_getErrorName(size)});
    if (may_stay && size >= plain.size()) return std::string{plain};
    frame.resize(size);
    return frame;
}

inline result<std::string> zstd_decompress(std::string_view frames, std::size_t limit) {
    const auto declared = ZSTD_getFrameContentSize(frames.data(), frames.size());
    const bool has_size = declared != ZSTD_CONTENTSIZE_UNKNOWN && declared != ZSTD_CONTENTSIZE_ERROR;
    if (has_size && declared > limit) return above_zstd_limit(errc::unexpected_reply, limit);
    // Other programs may leave out the size, or write several frames. Then the room grows until it is enough. Unlike
    // zstd's streaming functions, this allocates no window whose size the value dictates.
    std::size_t room = (std::min)(limit, has_size ? static_cast<std::size_t>(declared) : 4 * frames.size());
    for (;; room = (std::min)(limit, 4 * room + frames.size())) {
        std::string plain(room, '\0');
        const std::size_t size = ZSTD_decompress(plain.data(), plain.size(), frames.data(), frames.size());
        if (ZSTD_isError(size) == 0) {
            plain.resize(size);
            return plain;
        }
        if (ZSTD_getErrorCode(size) != ZSTD_error_dstSize_tooSmall) {
            return error{errc::unexpected_reply,
                         std::string{"zstd cannot decompress the value: "} + ZSTD_getErrorName(size)};
        }
        if (room == limit) return above_zstd_limit(errc::unexpected_reply, limit);
    }
}

}  // namespace detail

/// Compresses what the codec `Inner` encodes. The stored value is a standard zstd frame, or the text of `Inner`.
template <class Inner, zstd_options Options = zstd_options{}>
struct zstd_codec {
    using stored_type = typename decltype(Inner::decode(std::string_view{}))::value_type;

    /// Throws `exception` with `invalid_argument` above `max_bytes`.
    static std::string encode(const stored_type& object) {
        return detail::zstd_compress(Inner::encode(object), Options);
    }
    static result<stored_type> decode(std::string_view bytes) {
        if (!detail::is_zstd_frame(bytes)) return Inner::decode(bytes);
        auto plain = detail::zstd_decompress(bytes, Options.max_bytes);
        if (!plain) return std::move(plain).error();
        return Inner::decode(*plain);
    }
};

/// One value that is stored with compression, as an argument, a reply or a member of a structure.
template <storable T, zstd_options Options = zstd_options{}>
struct compressed {
    compressed() = default;
    compressed(T plain) : value(std::move(plain)) {}

    T value = {};

    friend bool operator==(const compressed&, const compressed&) = default;
};

template <class T, zstd_options Options>
struct codec<compressed<T, Options>> : zstd_codec<detail::wrapper_codec<compressed<T, Options>>, Options> {};

}  // namespace valkeyxx
