#include "protocol/handshake.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "resp/encoder.hpp"
#include "resp/field.hpp"
#include "resp/server_error.hpp"

#include <valkeyxx/version.hpp>

namespace valkeyxx::protocol {
namespace {

void append(handshake::round& round, std::initializer_list<std::string_view> words) {
    resp::append_command(round.bytes, std::span{words.begin(), words.size()});
    ++round.replies;
}

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes) {
    for (std::string_view prefix : prefixes) {
        if (text.starts_with(prefix)) return true;
    }
    return false;
}

// The server refuses the connection: wrong credentials, a forbidden host, or too many clients.
bool refuses_connection(std::string_view refusal) {
    return resp::code_of(refusal) == errc::authentication_failed ||
           starts_with_any(refusal, {"DENIED ", "ERR max number of clients"});
}

// Errors of Valkey and Redis that do not repeat arguments. Whole sentences, since a proxy may add to them.
bool is_fixed_sentence(std::string_view refusal) {
    constexpr std::array<std::string_view, 5> sentences{
        "WRONGPASS invalid username-password pair",
        "WRONGPASS invalid username-password pair or user is disabled.",
        "NOAUTH Authentication required.",
        "ERR max number of clients reached",
        "ERR max number of clients + cluster connections reached",
    };
    return std::find(sentences.begin(), sentences.end(), refusal) != sentences.end();
}

// A remark on what `echo` or an editor may have added to a secret; empty if there is nothing of the kind.
std::string stray_character_in(std::string_view what, std::string_view secret) {
    const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
    if (secret.empty()) return {};
    const char* const fault = secret.back() == '\n' || secret.back() == '\r' ? "ends in a line end"
                              : is_blank(secret.back())                      ? "ends in a blank"
                              : is_blank(secret.front())                     ? "begins with a blank"
                                                                             : nullptr;
    return fault == nullptr ? "" : " (the " + std::string{what} + " " + fault + ", which may not belong to it)";
}

// The configured client name is not valid.
bool is_bad_name(std::string_view refusal) {
    return refusal.starts_with("ERR Client names ");
}

// The server is busy, loads its data or cannot save. It may accept the command later.
bool is_busy(std::string_view refusal) {
    return starts_with_any(refusal, {"BUSY ", "LOADING ", "MISCONF "});
}

// The server knows the command, and refuses it because of its state or the user's rights.
bool is_refusal_by_server(reply_view reply) {
    return reply.is_error() && (is_busy(reply.text()) || reply.text().starts_with("NOPERM "));
}

std::string_view run_id_in(reply_view info) {
    constexpr std::string_view name = "\nrun_id:";
    const std::size_t at = info.is_error() ? std::string_view::npos : info.text().find(name);
    if (at == std::string_view::npos) return {};
    const std::string_view rest = info.text().substr(at + name.size());
    return rest.substr(0, rest.find_first_of("\r\n"));
}

}  // namespace

bool is_refused_for_now(reply_view reply) {
    return reply.is_error() && is_busy(reply.text());
}

std::string accepted_client_name(std::string name) {
    const auto is_refused = [](char c) { return c < '!' || c > '~'; };
    std::ranges::replace_if(name, is_refused, '_');
    return name;
}

bool needs_no_password(std::string_view refusal) noexcept {
    return refusal.starts_with("ERR AUTH <password> called without any password configured") ||
           refusal.starts_with("ERR Client sent AUTH, but no password is set");
}

void append_auth(std::string& bytes, std::string_view username, std::string_view password) {
    std::vector<std::string_view> words{"AUTH"};
    if (!username.empty()) words.push_back(username);
    words.push_back(password);
    resp::append_command(bytes, words);
}

handshake::round handshake::start() {
    if (!settings_.pings_first) return first_round();
    round r;
    append(r, {"PING"});
    expected_.push_back(expect::first_ping);
    return r;
}

handshake::round handshake::first_round() {
    if (!settings_.resp3 || settings_.words >= greeting::older) return resp2_round();
    round r;
    std::vector<std::string_view> hello{"HELLO", "3"};
    if (has_credentials()) {
        // A string_view from the start: the common type of a literal and a string would be a temporary string.
        const std::string_view user{settings_.username};
        hello.insert(hello.end(), {"AUTH", user.empty() ? "default" : user, settings_.password});
    }
    if (!settings_.client_name.empty()) hello.insert(hello.end(), {"SETNAME", settings_.client_name});
    resp::append_command(r.bytes, hello);
    ++r.replies;
    expected_.push_back(expect::hello);
    say_who(r);
    ask_favours(r);
    want_redirect(r);
    want_tracking(r);
    say_where(r, expect::said_again);
    ask_for_id(r);
    if (settings_.wants_run_id != run_id_wish::never) ask_for_run_id(r);
    return r;
}

// Shown in CLIENT LIST. Optional: servers before 7.2 do not support it.
void handshake::say_who(round& r) {
    if (settings_.words != greeting::all) return;
    const std::string name = settings_.framework.empty() ? "valkeyxx" : "valkeyxx(" + settings_.framework + ")";
    append(r, {"CLIENT", "SETINFO", "LIB-NAME", name});
    append(r, {"CLIENT", "SETINFO", "LIB-VER", version});
    expected_.insert(expected_.end(), 2, expect::optional);
}

// Optional: servers may not support these commands, and users may lack the permission. They apply to the connection,
// whatever its protocol.
void handshake::ask_favours(round& r) {
    if (settings_.words != greeting::all) return;
    if (settings_.no_evict) {
        append(r, {"CLIENT", "NO-EVICT", "on"});
        expected_.push_back(expect::optional);
    }
    if (settings_.no_touch) {
        append(r, {"CLIENT", "NO-TOUCH", "on"});
        expected_.push_back(expect::optional);
    }
}

// Optional: older servers do not support it.
void handshake::want_redirect(round& r) {
    if (!settings_.wants_redirect || settings_.words != greeting::all) return;
    if (!fell_back_ && settings_.redirects != redirected::nothing) {  // after a fallback, it was sent with HELLO
        append(r, {"CLIENT", "CAPA", "redirect"});
        expected_.push_back(expect::redirect);
    }
    if (!fell_back_ && settings_.redirects == redirected::writes) {
        append(r, {"READONLY"});
        expected_.push_back(expect::readonly);
    }
    if (expected_.front() == expect::hello || settings_.must_be_primary) return;  // both report the role
    append(r, {"ROLE"});
    expected_.push_back(expect::told_role);
}

// Optional: older servers do not support it, and users may lack the permission.
void handshake::want_tracking(round& r) {
    if (!settings_.wants_tracking || settings_.words != greeting::all) return;
    append(r, {"CLIENT", "TRACKING", "ON", "OPTIN"});
    expected_.push_back(expect::tracking);
}

// It was requested before the version was known. Even without tracked keys, FLUSHDB would cause an invalidation.
void handshake::stop_tracking() {
    tracking_ = false;
    not_tracking_ = "caching needs Valkey, or Redis 7.0.5: older servers write invalidations into other replies";
    round r;
    append(r, {"CLIENT", "TRACKING", "OFF"});
    expected_.push_back(expect::ok);
    pending_ = std::move(r);
}

// Optional: without it, the slots are asked for.
void handshake::ask_for_id(round& r) {
    if (settings_.members == nullptr || settings_.words != greeting::all) return;
    append(r, {"CLUSTER", "MYID"});
    expected_.push_back(expect::node_id);
}

// After a fallback to RESP2, this is called twice. Only the second reply counts.
void handshake::on_node_id(reply_view reply) {
    constexpr std::size_t id_size = 40;
    const std::string_view text = reply.text();
    const bool is_id = !reply.is_error() && text.size() == id_size;
    node_id_ = is_id ? text : "";
    is_anonymous_ = !is_id && !is_refusal_by_server(reply);
}

// Optional: a server that does not tell it is not checked.
void handshake::ask_for_run_id(round& r) {
    if (settings_.words != greeting::all) return;
    has_sent_info_ = true;
    append(r, {"INFO", "SERVER"});
    expected_.push_back(expect::run_id);
}

// A node that is new, or has no slots, is in no topology. But it knows the nodes that are.
void handshake::ask_for_slots() {
    has_checked_identity_ = true;
    if (is_anonymous_ || settings_.members->is_known(node_id_)) return;
    round r;
    append(r, {"CLUSTER", "SLOTS"});
    expected_.push_back(expect::slots);
    pending_ = std::move(r);
}

// Selects the database, and enables reads from a replica.
void handshake::say_where(round& r, expect reply) {
    if (settings_.database != 0) {
        append(r, {"SELECT", std::to_string(settings_.database)});
        expected_.push_back(reply);
    }
    if (settings_.readonly) {
        append(r, {"READONLY"});
        expected_.push_back(reply);
    }
    if (settings_.must_be_primary && settings_.words != greeting::bare) {
        append(r, {"ROLE"});
        expected_.push_back(expect::role);
    }
}

bool handshake::has_to_listen() const noexcept {
    return protocol_ == 3 && !settings_.channels.empty() && !asked_to_listen_;
}

// SUBSCRIBE is confirmed with pushes, but refused with a reply. So HELLO follows, which every user may run and whose
// reply has another type: the first reply shows whether SUBSCRIBE was refused.
void handshake::listen() {
    asked_to_listen_ = true;
    std::vector<std::string_view> words{"SUBSCRIBE"};
    words.insert(words.end(), settings_.channels.begin(), settings_.channels.end());
    round r;
    resp::append_command(r.bytes, words);
    ++r.replies;
    append(r, {"HELLO"});
    expected_.push_back(expect::subscribe);
    expected_.push_back(expect::listened);
    pending_ = std::move(r);
}

handshake::round handshake::resp2_round() {
    round r;
    if (has_credentials()) {
        // A proxy without HELLO may not know users either.
        const bool omits_user = settings_.words >= greeting::older && settings_.username == "default";
        append_auth(r.bytes, omits_user ? std::string_view{} : settings_.username, settings_.password);
        ++r.replies;
        expected_.push_back(expect::auth);
    }
    if (!settings_.client_name.empty() && settings_.words != greeting::bare) {
        append(r, {"CLIENT", "SETNAME", settings_.client_name});
        expected_.push_back(expect::named);
    }
    say_where(r, expect::ok);
    if (r.replies == 0) {  // a reply is needed, to know that the server is ready
        append(r, {"PING"});
        expected_.push_back(expect::alive);
    }
    if (!fell_back_) say_who(r);  // otherwise it was sent with HELLO
    ask_favours(r);               // again after a fallback: before AUTH they were refused
    want_redirect(r);
    ask_for_id(r);
    if (settings_.wants_run_id == run_id_wish::always) ask_for_run_id(r);
    return r;
}

// Servers without HELLO reply with various errors: NOAUTH, too, since they have not read the password. Others accept
// HELLO and stay with RESP2, which has no maps. The handshake in RESP2 shows whether anything else is wrong.
handshake::status handshake::on_hello(reply_view reply) {
    peer_.hello(reply);
    if (reply.kind() == value_kind::map) {
        protocol_ = 3;
        client_id_ = resp::field(reply, "id").as_integer().value_or(0);  // https://valkey.io/commands/hello
        server_ = server_version{resp::field(reply, "version").text()};
        at_replica_ = resp::is_replica_role(resp::field(reply, "role").text());
        has_told_role_ = !resp::field(reply, "role").text().empty();
        in_cluster_ = resp::field(reply, "mode").text() == "cluster";
        if (settings_.words != greeting::all) {
            not_tracking_ = "not requested, since the server has closed connections during the full handshake";
        }
        return status::more;
    }
    const std::string_view text = reply.is_error() ? reply.text() : std::string_view{};
    const bool wants_auth = has_credentials() && text.starts_with("NOAUTH");
    if ((refuses_connection(text) && !wants_auth) || is_busy(text) || is_bad_name(text)) return refused(text);
    fell_back_ = true;
    pending_ = resp2_round();
    return status::more;
}

bool handshake::ends_attempt(reply_view reply) const noexcept {
    return reply.is_error() && !(settings_.for_busy_server && reply.text().starts_with("BUSY "));
}

// CLUSTER SLOTS has about 25 MB if each slot is a range of its own, and has six nodes with long names.
std::optional<error> handshake::objection_to_size(std::size_t bytes) const {
    const bool may_be_long =
        !expected_.empty() && (expected_.front() == expect::slots || expected_.front() == expect::command);
    const std::size_t most_mib = may_be_long ? 32 : 1;
    if (bytes <= most_mib << 20U) return std::nullopt;
    return error{errc::protocol_error, "a reply in the handshake is longer than " + std::to_string(most_mib) +
                                           " MiB: check that the address is that of a Valkey server" +
                                           (may_be_long ? ", and the commands of config::on_connect" : "")};
}

handshake::status handshake::on_reply(reply_view reply) {
    const expect expected = expected_.front();
    expected_.pop_front();
    skipped_one_ = false;
    has_reply_ = true;
    switch (expected) {
        case expect::first_ping:
            if (reply.is_error() && refuses_connection(reply.text()) && !reply.text().starts_with("NOAUTH")) {
                return refused(reply.text());
            }
            pending_ = first_round();
            break;
        case expect::hello:
            if (on_hello(reply) == status::failed) return status::failed;
            break;
        case expect::auth:
            if (reply.is_error() &&
                !((settings_.username.empty() || settings_.username == "default") && needs_no_password(reply.text()))) {
                return refused(reply.text());
            }
            break;
        case expect::ok:
            if (ends_attempt(reply)) return refused(reply.text());
            break;
        case expect::said_again:
            if (ends_attempt(reply) && !fell_back_) return refused(reply.text());
            break;
        case expect::named:
            if (reply.is_error() && (refuses_connection(reply.text()) || is_bad_name(reply.text()))) {
                return refused(reply.text());
            }
            break;
        case expect::alive:
            if (reply.is_error() && refuses_connection(reply.text())) return refused(reply.text());
            break;
        case expect::readonly:
            reads_at_replica_ = !reply.is_error();
            break;
        case expect::redirect:
            takes_redirects_ = !reply.is_error();
            [[fallthrough]];
        case expect::optional:
            peer_.client(reply, is_refusal_by_server(reply));
            incomplete_ = incomplete_ || is_refused_for_now(reply);
            break;
        case expect::tracking:
            tracking_ = !reply.is_error() && protocol_ == 3;
            if (reply.is_error() && protocol_ == 3) not_tracking_ = reply.text();
            incomplete_ = incomplete_ || is_refused_for_now(reply);
            break;
        case expect::command:
            if (const auto& command = settings_.commands[ran_++]; ends_attempt(reply)) {
                return command_refused(command, reply.text());
            }
            break;
        case expect::role:
            // In RESP2, ROLE takes the place of PING. After a fallback, only its second reply counts.
            if (reply.is_error() && refuses_connection(reply.text()) &&
                !std::ranges::contains(expected_, expect::role)) {
                return refused(reply.text());
            }
            if (reply.is_aggregate() && !reply.empty() && resp::is_replica_role(reply[0].text())) {
                failure_ = error{errc::cannot_connect, "the node is a replica, not the primary"};
                return status::failed;
            }
            incomplete_ = incomplete_ || is_refused_for_now(reply);
            break;
        case expect::told_role:
            peer_.role(reply, is_refusal_by_server(reply));
            has_told_role_ = reply.is_aggregate() && !reply.empty();
            at_replica_ = has_told_role_ && resp::is_replica_role(reply[0].text());
            break;
        case expect::node_id:
            on_node_id(reply);
            break;
        case expect::run_id:
            run_id_ = run_id_in(reply);
            hides_run_id_ = run_id_.empty() && !is_refused_for_now(reply);
            break;
        case expect::slots:
            is_unidentified_ = is_refused_for_now(reply);
            if (is_unidentified_ && !settings_.commands.empty()) return refused(reply.text());
            failure_ = settings_.members->objection_to(reply, node_id_);
            if (failure_) return status::failed;
            break;
        case expect::subscribe:
            if (reply.is_error()) break;
            listening_ = skipped_one_ = true;
            expected_.pop_front();
            break;
        case expect::listened:
            settings_.channels = std::exchange(settings_.fewer_channels, {});
            asked_to_listen_ = false;
            break;
    }
    if (expected_.empty() && tracking_ && server_.misplaces_invalidations()) stop_tracking();
    if (expected_.empty() && settings_.members != nullptr && !has_checked_identity_) ask_for_slots();
    if (expected_.empty() && settings_.objection && !sent_commands_) {
        failure_ = settings_.objection();
        if (failure_) return status::failed;
    }
    if (expected_.empty() && !settings_.commands.empty() && !std::exchange(sent_commands_, true)) run_commands();
    if (expected_.empty() && has_to_listen()) listen();
    return expected_.empty() ? status::done : status::more;
}

void handshake::run_commands() {
    round r;
    for (const connect_command& command : settings_.commands) {
        r.bytes += command.bytes;
        ++r.replies;
        expected_.push_back(expect::command);
    }
    pending_ = std::move(r);
}

handshake::status handshake::command_refused(const connect_command& command, std::string_view by_server) {
    refused(by_server);
    failure_ = error{{.code = failure_->which(),
                      .text = command.name + " (of config::on_connect): " + failure_->text(),
                      .server_code = std::string{failure_->server_code()}}};
    return status::failed;
}

// The arguments include the password, and a proxy may repeat it in an error text of its own. Hiding only the password
// would reveal it to readers who know the text.
handshake::status handshake::refused(std::string_view by_server) {
    std::string text = resp::without_arguments(by_server);
    const std::string& secret = settings_.password;
    if (!secret.empty() && !is_fixed_sentence(by_server) && text.contains(secret)) {
        const std::string_view code = by_server.substr(0, by_server.find(' '));
        text = code.find(secret) == code.npos ? std::string{code} + " (the rest" : "(the server's answer";
        text += " is not shown, since the password is in it)";
    }
    if (by_server.starts_with("WRONGPASS ")) {
        text += stray_character_in("password", secret) + stray_character_in("user name", settings_.username);
    }
    failure_ = error{resp::code_of(by_server), std::move(text)};
    return status::failed;
}

std::optional<handshake::round> handshake::pending() {
    return std::exchange(pending_, std::nullopt);
}

}  // namespace valkeyxx::protocol
