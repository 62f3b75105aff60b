#include "cli/doctor/rules/replica_login.hpp"

#include <algorithm>
#include <array>

#include "cli/doctor/rules/sha256.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// ACL LIST has the digests of passwords. False if there is no way to compare.
bool refuses_password(const std::set<std::string>& rules, const std::string& password) {
    const auto digest = sha256_text(password);
    return digest ? !rules.contains("#" + *digest) : password.empty();
}

// The order of the rules is not known here, so this is true only if it does not matter.
bool forbids_replication(const std::set<std::string>& rules) {
    const auto any = [&rules](const std::string& sign) {
        return std::ranges::any_of(std::array{"psync", "@admin", "@dangerous", "@slow"},
                                   [&](const char* right) { return rules.contains(sign + right); });
    };
    return !any("+") && (any("-") || !rules.contains("+@all"));
}

}  // namespace

std::string login_problem(const fields& settings, const examined_node& primary) {
    const auto by_certificate = primary.settings.text("tls-auth-clients-user");
    if (!settings.has("masterauth") || primary.users.empty() || (!by_certificate.empty() && by_certificate != "off"))
        return "";
    const auto password = settings.text("masterauth");
    const bool names_user = !password.empty() && !settings.text("masteruser").empty();
    const auto user = primary.users.find(names_user ? settings.text("masteruser") : "default");
    if (user == primary.users.end() || user->second.contains("off"))
        return "its user (masteruser) is missing or off on " + primary.name();
    const auto& rules = user->second;
    if (rules.contains("nopass")) {
        if (!password.empty() && !names_user) return "has masterauth, but " + primary.name() + " has no password";
    } else if (refuses_password(rules, password)) {
        return (password.empty() ? "has no masterauth for the password of "
                                 : "its masterauth is not the password of ") +
               primary.name();
    }
    return forbids_replication(rules) ? "its user (masteruser) may not run PSYNC on " + primary.name() : "";
}

}  // namespace valkeyxx::cli::doctor
