// From options to a client's configuration.
#include "cli/options/connection_options.hpp"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <optional>
#include <string_view>

#include "cli/options/duration.hpp"
#include "cli/options/misplaced_key.hpp"
#include "cli/options/password.hpp"
#include "cli/options/word_choice.hpp"

namespace valkeyxx::cli {

namespace {

// In the order of read_from.
constexpr std::array<std::string_view, 6> readers{"primary", "prefer-replica", "round-robin",
                                                  "random",  "lowest-latency", "same-zone"};

std::string check_duration(const std::string& text) {
    if (parse_duration(text)) return {};
    return "\"" + text + "\" is not a duration such as 250ms or 5s";
}

std::string check_not_empty(const std::string& text) {
    return text.empty() ? "the value is empty" : "";
}

std::string variable(const char* name) {
    const char* const found = std::getenv(name);
    return found == nullptr ? std::string{} : found;
}

surroundings environment() {
    const auto password = variable("VALKEYCLI_AUTH");
    return {.url = variable("VALKEY_URL"), .password = password.empty() ? variable("REDISCLI_AUTH") : password};
}

}  // namespace

// As in valkey-cli, the last one counts.
void connection_options::add_host(CLI::App& app) {
    app.set_help_flag("--help", "Print this help message and exit; -h without a value does the same");
    app.add_option_function<std::string>(
           "-h", [this](const std::string& text) { said_.host = text; },
           "Host of the server, instead of that of --url or 127.0.0.1")
        ->type_name("HOST")
        ->take_last();
}

void connection_options::add_servers(CLI::App& app) {
    const auto add = [&app](const char* names, std::optional<std::string>& into, const char* type, const char* help) {
        return app
            .add_option_function<std::string>(
                names, [&into](const std::string& text) { into = text; }, help)
            ->type_name(type);
    };
    add("-u,--url", said_.url, "URL",
        "Nodes of a cluster, or a single server: valkey://[USER:PASSWORD@]HOST:PORT[,HOST:PORT...]; the primary that "
        "sentinels name: valkey+sentinel://HOST:PORT[,HOST:PORT...]/SERVICE; a Unix socket: unix:///PATH. Without this "
        "option, the variable VALKEY_URL is used");
    add_host(app);
    add("-p", said_.port, "PORT", "Port of the server, instead of that of --url or 6379")->take_last();
    add("-s", said_.socket, "SOCKET", "Unix socket of the server, instead of the URL's hosts")->take_last();
    add("-n", said_.database, "DATABASE", "Numbered database, instead of the URL's")->take_last();
    add("-a,--pass", said_.password, "PASSWORD",
        "Password, instead of the URL's; if there is none, the variable VALKEYCLI_AUTH")
        ->take_last();
}

void connection_options::add_cluster(CLI::App& app, const std::string& deadline_help) {
    add_servers(app);
    app.add_option("--user", user_, "User, instead of the URL's")->type_name("NAME")->check(check_not_empty);
    auto* file = app.add_option("--password-file", password_file_, "Read the password from the first line of this file")
                     ->type_name("FILE")
                     ->check(check_not_empty)
                     ->excludes("-a");
    app.add_flag("--askpass", ask_, "Ask for the password on the terminal")->excludes(file)->excludes("-a");
    app.add_flag("--no-auth-warning", no_warning_, "Do not warn about a password on the command line");
    transport_.add_options(app);
    app.add_option("--deadline", deadline_, deadline_help)
        ->type_name("TIME")
        ->check(CLI::Validator{check_duration, "", "duration"});
    observation_.add_options(app);
}

void connection_options::add_reads(CLI::App& app) {
    app.add_option(
           "--read-from", read_from_,
           "Which nodes serve reads: primary (the default), prefer-replica, round-robin, random, lowest-latency or "
           "same-zone")
        ->type_name("NODES")
        ->check(one_of(readers));
    app.add_option("--availability-zone", zone_, "Availability zone of this program, for --read-from same-zone")
        ->type_name("ZONE");
}

password_sources connection_options::passwords() const {
    const auto around = environment();
    return {.around = around, .uses_url_variable = !around.url.empty() && !names_server(), .file = password_file_};
}

config connection_options::settings(const std::string& last_url) const {
    auto around = environment();
    if (around.url.empty() && !names_server()) around.url = last_url;
    auto said = said_;
    said.password_follows = ask_ || !password_file_.empty();
    said.has_user = !user_.empty();
    said.has_tls = transport_.has_tls();
    auto [settings, shows_password] = choose_servers(said, around);
    if (shows_password && !no_warning_) {
        std::cerr << "valkeyxx: warning: other users of this machine can see a password on the command line while the "
                     "program starts; use VALKEY_URL, VALKEYCLI_AUTH, --password-file or --askpass instead\n";
    }
    if (!user_.empty()) settings.username = user_;
    if (!password_file_.empty()) {
        std::error_code ignored;  // password_in() says why the file cannot be read
        if (password_read_.empty() || !std::filesystem::is_fifo(password_file_, ignored))
            password_read_ = password_in(password_file_);
        settings.password = password_read_;
    }
    if (ask_) settings.password = ask_for_password();
    if (!deadline_.empty()) {
        settings.command_timeout = *parse_duration(deadline_);
        settings.limit_blocking = true;  // an explicit time limit also applies to blocking commands
    }
    transport_.apply(settings);
    refuse_keys_in_paths(settings);
    if (!read_from_.empty()) settings.reads = static_cast<read_from>(index_in(readers, read_from_));
    if (!zone_.empty()) settings.availability_zone = zone_;
    if (settings.reads == read_from::same_zone && settings.availability_zone.empty()) {
        throw CLI::ValidationError{"reading from the same zone requires --availability-zone ZONE"};
    }
    const auto unverified = [](const tls_options& tls) { return tls.enabled && tls.verify == tls_verify::none; };
    if (unverified(settings.tls) || (settings.sentinel_tls && unverified(*settings.sentinel_tls))) {
        std::cerr
            << "valkeyxx: warning: server certificates are not verified (tls_verify=none): anyone between client and "
               "server can read and change all data\n";
    }
    settings.watcher = observation_.watcher();
    return settings;
}

config connection_options::probing_settings() const {
    config all = settings();
    if (!has_deadline()) all.command_timeout = std::chrono::seconds{2};
    if (!transport_.has_timeout()) all.connect_timeout = all.command_timeout;
    return all;
}

}  // namespace valkeyxx::cli
