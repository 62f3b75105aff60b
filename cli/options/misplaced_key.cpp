#include "cli/options/misplaced_key.hpp"

#include <cstddef>
#include <stdexcept>
#include <string_view>

#include <valkeyxx/detail/key_text.hpp>

namespace valkeyxx::cli {
namespace {

std::string needs_path(std::string_view option) {
    return std::string{option} + " takes the path of a file, not the text of a key or a certificate; for text in a " +
           "variable, write <(printenv NAME)";
}

bool takes_path(std::string_view option) {
    return option == "--key" || option == "--cert" || option == "--cacert" || option == "--cacertdir" ||
           option == "--password-file";
}

}  // namespace

std::string without_keys(const std::string& error, std::span<const std::string> words) {
    constexpr std::size_t recognized_by = 10;  // characters; an error may escape a line end, or cut the word short
    bool is_quoted = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string_view word = words[i];
        const std::string_view option = word.substr(0, word.find('='));
        const std::string_view value = option != word         ? word.substr(option.size() + 1)
                                       : i + 1 < words.size() ? std::string_view{words[i + 1]}
                                                              : "";
        if (takes_path(option) && detail::is_key_text(value)) return needs_path(option);
        is_quoted = is_quoted || (detail::is_key_text(word) && error.contains(word.substr(0, recognized_by)));
    }
    if (!is_quoted) return error;
    return "the command line is wrong, and the reason is not shown, since it would quote a key or a certificate; give "
           "the path of its file to --key, --cert or --cacert";
}

void refuse_keys_in_paths(const config& settings) {
    const tls_options& tls = settings.tls;
    for (const std::string* path : {&tls.ca_file, &tls.ca_directory, &tls.certificate_file, &tls.private_key_file}) {
        if (detail::is_key_text(*path)) throw std::runtime_error{needs_path("an option for TLS")};
    }
}

}  // namespace valkeyxx::cli
