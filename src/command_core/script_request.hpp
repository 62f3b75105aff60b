// The two forms of a script call. Its bytes are the short form, and its detail::caller_memory has the text.
//
//   EVALSHA digest numkeys key ... arg ...
//   EVAL text numkeys key ... arg ...           // as_eval()
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace valkeyxx {

inline constexpr std::size_t script_digest_size = 40;  ///< of a SHA1 in hexadecimal

/// The long form of `request`, which is an EVALSHA or an EVALSHA_RO.
[[nodiscard]] std::string as_eval(std::string_view request, std::string_view text);
/// The same with only so much of the text as shows whether it begins with flags ("#!").
[[nodiscard]] std::string as_eval_in_brief(std::string_view request, std::string_view text);
/// The short form of `request`, which is an EVAL or an EVAL_RO.
[[nodiscard]] std::string as_evalsha(std::string_view request, std::string_view digest);
/// The text or the digest in either form.
[[nodiscard]] std::string_view script_named_in(std::string_view request);

}  // namespace valkeyxx
