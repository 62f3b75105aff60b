#include "cli/doctor/step_login.hpp"

#include <string>

#include "cli/connection/node_link.hpp"
#include "cli/options/transport_options.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

std::string user_and_tls_options(const config& settings) {
    std::string options = settings.username.empty() ? "" : " --user " + shell_word(settings.username);
    for (const std::string& word : tls_words(settings.tls)) options += " " + shell_word(word);
    return options;
}

// For settings that have no option of their own, and to override a VALKEY_URL that is meant for other servers.
std::string url_option(const endpoint& address, const config& settings, bool must_override) {
    std::string query;
    if (settings.tls.enabled && settings.tls.verify == tls_verify::chain) query = "?tls_verify=chain";
    if (settings.proxy) query += (query.empty() ? "?proxy=" : "&proxy=") + settings.proxy.text();
    if (address.is_unix_socket() || (query.empty() && !must_override)) return "";
    return " --url " + shell_word((settings.tls.enabled ? "valkeys://" : "valkey://") + address.text() + query);
}

shell_login login_of_exec(const examined_node& node, const config& settings, const password_sources& sources) {
    // With VALKEY_URL, exec itself chooses the login for the sentinels that are listed there.
    const bool keeps_url =
        sources.uses_url_variable && (!node.is_sentinel || node.is_seed) && !node.address.is_unix_socket();
    const config own = node.is_sentinel && !keeps_url ? with_sentinel_access(settings) : settings;
    shell_login login{.options = user_and_tls_options(own)};
    if (node.address.is_unix_socket() && !sources.around.url.empty()) login.variables = "VALKEY_URL= ";  // for -s
    std::string inherited = sources.around.password;
    if (!keeps_url) {
        login.options += url_option(node.address, own, !sources.around.url.empty());
    } else if (const auto url = parse_url(sources.around.url); url && !url->password.empty()) {
        inherited = url->password;
    }
    if (own.password == inherited) return login;
    if (own.password.empty()) {
        login.variables += "VALKEYCLI_AUTH= REDISCLI_AUTH= ";
    } else if (!sources.file.empty() && own.password == settings.password) {
        login.options += " --password-file " + shell_word(sources.file);
    } else {
        login.options += " --askpass";
    }
    return login;
}

// All versions of valkey-cli read REDISCLI_AUTH.
shell_login login_of_valkey_cli(const config& settings, const password_sources& sources) {
    shell_login login{.options = user_and_tls_options(settings)};
    if (settings.password.empty()) return login;
    if (settings.password == sources.around.password) {
        login.variables = "REDISCLI_AUTH=${VALKEYCLI_AUTH:-$REDISCLI_AUTH} ";
    } else if (!sources.file.empty()) {
        login.variables = "REDISCLI_AUTH=$(head -n 1 " + shell_word(sources.file) + ") ";
    } else {
        login.options += " --askpass";
    }
    return login;
}

}  // namespace

void set_logins(examined_node& node, const config& settings, const password_sources& sources) {
    node.exec_login = login_of_exec(node, settings, sources);
    node.valkey_cli_login = login_of_valkey_cli(settings, sources);
}

}  // namespace valkeyxx::cli::doctor
