#include "io/tls/pem.hpp"

#include "base/byte_order_mark.hpp"

namespace valkeyxx::io {
namespace {

// What is wrong with the line that has -----BEGIN at this position.
std::string why_not_first_line(std::string_view text, std::size_t begin) {
    const auto line_start = text.rfind('\n', begin) + 1;  // 0 if there is no line before it
    const std::string_view before = text.substr(line_start, begin - line_start);
    if (before.ends_with('"') || before.ends_with('\'')) return "it is in quotes; leave them out";
    const std::string_view line = text.substr(begin, text.find('\n', begin) - begin);
    if (line.contains("-----END "))
        return "it is all on one line; it needs its line ends, which a shell keeps only for a variable in quotes";
    if (before.empty()) return {};
    return before.find_first_not_of(" \t") == std::string_view::npos
               ? "it is indented; its lines must begin without blanks"
               : "there is text before -----BEGIN in the same line; leave it out";
}

}  // namespace

std::string why_not_pem(std::string_view text, std::string_view wanted) {
    if (text.empty()) return "it is empty";
    if (auto why = base::refusal_of_wide_text(text); !why.empty()) return why;
    const auto begin = text.find("-----BEGIN ");
    if (begin == std::string_view::npos) {
        if (text.starts_with("LS0tLS1")) return "it is PEM in Base64, as in a Kubernetes secret; base64 -d decodes it";
        // The first byte of DER, and of .p12 files.
        return text.front() == '\x30'
                   ? "it is in DER, not in PEM; openssl x509, pkey or pkcs12 (for .p12 and .pfx) convert it"
                   : "it is not in PEM, where a line begins with -----BEGIN";
    }
    if (text.starts_with(base::utf8_mark) && begin == base::utf8_mark.size())
        return "there is a byte-order mark before -----BEGIN; save it without one";
    if (text.find("\\n", begin) != std::string_view::npos)
        return "its line ends are written as \\n; it needs real ones";
    const auto found = text.find(std::string{wanted} + "-----", begin);
    if (found == std::string_view::npos) return "it has no " + std::string{wanted};
    return why_not_first_line(text, text.rfind("-----BEGIN ", found));
}

bool is_encrypted(std::string_view text) {
    return text.contains("-----BEGIN ENCRYPTED ") || text.contains("Proc-Type: 4,ENCRYPTED");
}

}  // namespace valkeyxx::io
