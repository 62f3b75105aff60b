#include "config/url_query.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "config/foreign_options.hpp"
#include "config/url_options.hpp"
#include "config/url_text.hpp"

namespace valkeyxx::urls {
namespace {

// The known option with the most similar name; empty if none is similar enough.
std::string_view meant_by(std::string_view name) {
    std::string_view nearest;
    std::size_t least = name.size() / 5 + 2;
    const auto look_at = [&](std::string_view known) {
        const auto far = distance(lower(known), lower(name));
        if (far >= least) return;
        least = far;
        nearest = known;
    };
    for (const auto& o : own_options()) look_at(o.name);
    for (const auto& o : foreign_options()) look_at(o.theirs.name);
    return nearest;
}

// Whether an option with this name may hold a password. What follows it may be the rest of that password.
bool may_hold_password(std::string_view text) {
    return lower(text).contains("pass") || text == "proxy" || text == "on_connect";
}

// "client_name=a;password=b" or "user=a:b"
bool has_stray_password(std::string_view name, std::string_view value) {
    return value.find_first_of(name.contains("user") ? "=:" : "=") != std::string_view::npos;
}

// Excludes text such as "password:secret", and characters that would be unsafe in a log.
bool is_only_a_name(std::string_view name, bool has_value) {
    constexpr std::size_t longest = 64;
    const bool is_word = lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") == std::string::npos;
    return is_word && !name.empty() && name.size() <= longest && (has_value || !may_hold_password(name));
}

std::string unknown_option(std::string_view name, std::size_t position, bool may_quote) {
    if (const auto why = why_without_counterpart(name); !why.empty()) {
        return "there is no option " + std::string{name} + ", leave it out: " + std::string{why};
    }
    const auto which = may_quote ? '"' + std::string{name} + '"' : std::to_string(position);
    const auto unknown = "option " + which + " of the URL is not known";
    if (const auto nearest = meant_by(name); !nearest.empty()) {
        return unknown + "; did you mean \"" + std::string{nearest} + "\"?";
    }
    return unknown + (may_quote ? "" : " (in a password, write %26 for the &)") +
           "; docs/reference/options.md lists all options";
}

// Characters that the value must have encoded. Some clients that have these options read a plus as a space.
std::string_view ambiguous_in(std::string_view name) {
    if (name == "password" || name == "username" || name == "pass" || name == "user") return " +";
    return name.ends_with("password") ? " " : "";
}

// Whether the option only has a meaning with TLS.
bool needs_tls(std::string_view name, std::string_view value) {
    return name.starts_with("tls_") || name.starts_with("ssl_") || name == "skip_verify" || name == "verifyPeer" ||
           (name == "sentinel_tls" && value == "yes");
}

struct known_option {
    option how;
    std::string_view sets;
};

std::optional<known_option> find(std::string_view name) {
    for (const auto& o : own_options()) {
        if (o.name == name) return known_option{o, o.name};
    }
    for (const auto& o : foreign_options()) {
        if (o.theirs.name != name) continue;
        return known_option{o.theirs.take != nullptr ? o.theirs : find(o.ours)->how, o.ours};
    }
    return std::nullopt;
}

}  // namespace

result<void> take_options(config& c, std::string_view query, bool may_be_password) {
    std::set<std::string_view> given;  // by the setting that they change
    std::string of_tls;
    std::size_t position = 0;
    while (!query.empty()) {
        const auto item = query.substr(0, query.find('&'));
        query.remove_prefix(std::min(item.size() + 1, query.size()));
        if (item.empty()) continue;
        ++position;
        const auto equals = std::min(item.find('='), item.size());
        const auto name = decoded(item.substr(0, equals), "the name of option " + std::to_string(position));
        if (!name) return name.error();
        const auto known = find(*name);
        if (!known) {
            return bad_url(
                unknown_option(*name, position, !may_be_password && is_only_a_name(*name, equals < item.size())));
        }
        if (!given.insert(known->sets).second) {
            return bad_url("option " + std::string{known->sets} + " is given more than once");
        }
        // Only percent-encoding is decoded: a plus stays a plus, as in the rest of the URL.
        const auto value =
            decoded(item.substr(std::min(equals + 1, item.size())), "option " + *name, ambiguous_in(*name));
        if (!value) return value.error();
        if (!known->how.take(c, *value)) {
            return bad_url("option " + *name + " must be " + std::string{known->how.shape});
        }
        may_be_password = may_be_password || may_hold_password(*name) || has_stray_password(*name, *value);
        if (needs_tls(*name, *value)) of_tls = *name;
    }
    if (!of_tls.empty() && !c.tls.enabled) {
        return bad_url("option " + of_tls + " needs TLS: valkeys:// or valkeys+sentinel://");
    }
    return {};
}

}  // namespace valkeyxx::urls
