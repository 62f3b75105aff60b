#include "features/settings/setting_warnings.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::features {
namespace {

bool is_set_but_disabled(const tls_options& tls) {
    // A new member does not compile until it is listed here.
    const auto& [enabled, ca_file, ca_directory, ca_certificates, certificate_file, certificate, key_file, key,
                 key_password, server_name, verify, ocsp, min_version, ciphers, cipher_suites] = tls;
    if (enabled) return false;
    const auto texts = {&ca_file, &ca_directory, &ca_certificates, &certificate_file, &certificate,  &key_file,
                        &key,     &key_password, &server_name,     &ciphers,          &cipher_suites};
    const tls_options usual;
    return verify != usual.verify || ocsp != usual.ocsp || min_version != usual.min_version ||
           std::ranges::any_of(texts, [](const std::string* text) { return !text->empty(); });
}

setting_warning about_disabled_tls(const std::string& member) {
    return {"tls_not_enabled", "config::" + member + " has options, but its connections are not encrypted: set " +
                                   member + ".enabled, or leave the options out"};
}

}  // namespace

std::vector<setting_warning> warnings_about(const config& settings) {
    std::vector<setting_warning> all;
    if (is_set_but_disabled(settings.tls)) all.push_back(about_disabled_tls("tls"));
    if (settings.sentinel_tls && is_set_but_disabled(*settings.sentinel_tls)) {
        all.push_back(about_disabled_tls("sentinel_tls"));
    }
    if (accepted_client_name(settings.client_name) != settings.client_name) {
        all.push_back({"client_name_changed",
                       "config::client_name has characters that servers refuse, which are sent as '_': use printable "
                       "ASCII characters without blanks"});
    }
    return all;
}

std::string accepted_client_name(std::string name) {
    const auto is_refused = [](char c) { return c < '!' || c > '~'; };
    std::ranges::replace_if(name, is_refused, '_');
    return name;
}

}  // namespace valkeyxx::features
