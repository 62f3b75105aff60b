#include "io/tls/pem.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/byte_order_mark.hpp"

namespace valkeyxx::io {
namespace {

constexpr std::string_view begin_mark = "-----BEGIN ";
constexpr std::string_view end_mark = "-----END ";
constexpr std::string_view label_end = "-----";
constexpr std::string_view pem_in_base64 = "LS0tLS1";
constexpr const char* is_encoded_again = "it is PEM in Base64, as in a Kubernetes secret; base64 -d decodes it";

error bad_pem(std::string why) {
    return {errc::invalid_argument, std::move(why)};
}

error bad_pem(std::size_t line, const std::string& why) {
    return bad_pem("line " + std::to_string(line) + ": " + why);
}

// Files that were joined have a byte-order mark each.
std::string_view without_margins(std::string_view line) {
    constexpr std::string_view blanks = " \t\r";
    line = base::without_utf8_mark(line);
    line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
    return base::without_utf8_mark(line.substr(0, line.find_last_not_of(blanks) + 1));
}

// For a text without a BEGIN line.
const char* why_not_pem(std::string_view text) {
    if (text.empty()) return "it is empty";
    if (text.starts_with(pem_in_base64)) return is_encoded_again;
    // The first byte of DER, and of .p12 files.
    return text.front() == '\x30'
               ? "it is in DER, not in PEM; openssl x509, pkey or pkcs12 (for .p12 and .pfx) convert it"
               : "it is not in PEM, where a line begins with -----BEGIN";
}

// "CERTIFICATE" for "-----BEGIN CERTIFICATE-----"; empty if it is no such line.
std::string_view label_of(std::string_view line) {
    if (!line.starts_with(begin_mark) || !line.ends_with(label_end)) return {};
    const std::string_view label = line.substr(begin_mark.size(), line.size() - begin_mark.size() - label_end.size());
    return label.contains(label_end) ? std::string_view{} : label;
}

// For a line between blocks that begins none. nullptr: it is a remark.
const char* why_no_remark(std::string_view line) {
    constexpr std::size_t full_line = 60;  // of Base64; PEM has 64 characters
    if (line.starts_with('#')) return nullptr;
    if (line.contains('\0')) return "it has zero bytes, as DER and UTF-16 do; all of it must be PEM in UTF-8";
    if (const auto begin = line.find("-----BEG"); begin != std::string_view::npos) {
        if (line.find("\\n", begin) != std::string_view::npos)
            return "its line ends are written as \\n; it needs real ones";
        if (line.contains(end_mark))
            return "it is all on one line; it needs its line ends, which a shell keeps only for a variable in quotes";
        if (begin == 0) return "its -----BEGIN line is damaged; copy it again";
        return line[begin - 1] == '"' || line[begin - 1] == '\''
                   ? "it is in quotes; leave them out"
                   : "there is text before -----BEGIN in the same line; leave it out";
    }
    if (line.starts_with(pem_in_base64)) return is_encoded_again;
    const bool is_base64_of_der = line.starts_with("MII") && line.size() >= full_line && !line.contains(' ');
    return is_base64_of_der || line.contains(end_mark)
               ? "the -----BEGIN line of this block is missing or damaged; copy the block again"
               : nullptr;
}

class block_reader {
  public:
    /// Returns what is wrong with the line.
    std::optional<error> take(std::string_view line) {
        ++number_;
        line = without_margins(line);
        if (is_in_block_) {
            pem_block& open = blocks_.back();
            if (!line.contains("--")) {
                open.text.append(line) += '\n';
                return std::nullopt;
            }
            const std::string last = std::string{end_mark}.append(open.label).append(label_end);
            if (!line.starts_with(last)) return missing_end();
            open.text.append(last) += '\n';
            is_in_block_ = false;
            line = without_margins(line.substr(last.size()));  // `cat` joins files that lack their last line end
        }
        if (const auto label = label_of(line); !label.empty()) {
            blocks_.push_back({.line = number_, .label = std::string{label}, .text = std::string{line} + '\n'});
            is_in_block_ = true;
        } else if (const char* const why = why_no_remark(line)) {
            return bad_pem(number_, why);
        }
        return std::nullopt;
    }
    result<std::vector<pem_block>> finish() && {
        if (is_in_block_) return missing_end();
        if (blocks_.empty()) return bad_pem("all its lines with -----BEGIN are comments");
        return std::move(blocks_);
    }

  private:
    [[nodiscard]] error missing_end() const {
        return bad_pem(blocks_.back().line,
                       "the -----END line of this block is missing or damaged; copy the block again");
    }

    std::vector<pem_block> blocks_;
    std::size_t number_ = 0;  // of the last line
    bool is_in_block_ = false;
};

}  // namespace

result<std::vector<pem_block>> blocks_in(std::string_view text) {
    if (auto why = base::refusal_of_wide_text(text); !why.empty()) return bad_pem(std::move(why));
    if (!text.contains(begin_mark)) return bad_pem(why_not_pem(text));
    text = text.substr(0, text.find_last_not_of('\0') + 1);  // a C string may come with its end
    block_reader reader;
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        if (auto why = reader.take(line)) return *std::move(why);
        text.remove_prefix(std::min(line.size() + 1, text.size()));
    }
    return std::move(reader).finish();
}

result<std::vector<pem_block>> certificates_in(std::string_view text) {
    auto found = blocks_in(text);
    if (!found) return found;
    std::erase_if(*found, [](const pem_block& b) {
        return b.label.ends_with(" KEY") || b.label.ends_with("PARAMETERS") || b.label.ends_with(" REQUEST");
    });
    if (found->empty()) return bad_pem("it has no CERTIFICATE");
    for (const pem_block& b : *found) {
        if (b.label == "CERTIFICATE" || b.label == "TRUSTED CERTIFICATE" || b.label == "X509 CERTIFICATE") continue;
        return bad_pem(b.line, b.label == "X509 CRL"
                                   ? "it is a list of revoked certificates (CRL), which the client cannot check; "
                                     "remove it, and see the option ocsp (in a URL tls_ocsp)"
                                   : "it is no CERTIFICATE; remove it, or convert PKCS #7 with openssl pkcs7 "
                                     "-print_certs");
    }
    return found;
}

bool is_encrypted(std::string_view text) {
    return text.contains("-----BEGIN ENCRYPTED ") || text.contains("Proc-Type: 4,ENCRYPTED");
}

}  // namespace valkeyxx::io
