#include "cli/options/transport_options.hpp"

#include <algorithm>
#include <array>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "cli/options/duration.hpp"

namespace valkeyxx::cli {

namespace {

struct tls_text_option {
    const char* name;
    std::string tls_options::*field;
    const char* type;
    const char* help;
};

constexpr std::array tls_text_options{
    tls_text_option{"--cacert", &tls_options::ca_file, "FILE", "Trust these authorities, and not those of the system"},
    tls_text_option{"--cacertdir", &tls_options::ca_directory, "FOLDER", "Trust the authorities in this folder"},
    tls_text_option{"--cert", &tls_options::certificate_file, "FILE", "Certificate of the client"},
    tls_text_option{"--key", &tls_options::private_key_file, "FILE", "Private key of the client's certificate"},
    tls_text_option{"--sni", &tls_options::server_name, "NAME", "Name to send to servers and expect in certificates"},
    tls_text_option{"--tls-ciphers", &tls_options::ciphers, "LIST", "Ciphers for TLS 1.2"},
    tls_text_option{"--tls-ciphersuites", &tls_options::cipher_suites, "LIST", "Cipher suites for TLS 1.3"},
};

}  // namespace

std::vector<std::string> tls_words(const tls_options& tls) {
    if (!tls.enabled) return {};
    std::vector<std::string> words{"--tls"};
    for (const tls_text_option& one : tls_text_options) {
        if (!(tls.*one.field).empty()) words.insert(words.end(), {one.name, tls.*one.field});
    }
    if (tls.verify == tls_verify::none) words.emplace_back("--insecure");
    return words;
}

void transport_options::add_options(CLI::App& app) {
    app_ = &app;
    app.add_flag("--tls", tls_.enabled, "Use TLS; the other options for TLS imply this");
    for (const tls_text_option& one : tls_text_options) {
        app.add_option(one.name, tls_.*one.field, one.help)->type_name(one.type)->take_last();
    }
    app.add_flag("--insecure", is_insecure_, "Do not verify the certificates of servers");
    app.add_option("-t", connect_timeout_, "Time limit for each attempt to connect, such as 0.5; 0: only --deadline")
        ->type_name("SECONDS")
        ->check(CLI::Validator{check_seconds, "", "seconds"});
    app.add_option("--name", client_name_, "Name of the connections in CLIENT LIST")->type_name("NAME");
}

bool transport_options::has_tls() const {
    const auto is_given = [this](const tls_text_option& one) { return app_->count(one.name) != 0; };
    return tls_.enabled || is_insecure_ || std::ranges::any_of(tls_text_options, is_given);
}

void transport_options::apply(config& settings) const {
    if (has_tls()) settings.tls.enabled = true;
    if (is_insecure_) settings.tls.verify = tls_verify::none;
    for (const tls_text_option& one : tls_text_options) {
        if (app_->count(one.name) == 0) continue;
        if ((tls_.*one.field).empty()) throw CLI::ValidationError{std::string{one.name} + ": the value is empty"};
        settings.tls.*one.field = tls_.*one.field;
    }
    if (const auto limit = parse_seconds(connect_timeout_)) {
        settings.connect_timeout = limit->count() == 0 ? settings.command_timeout : *limit;
    }
    if (!client_name_.empty()) settings.client_name = client_name_;
}

}  // namespace valkeyxx::cli
