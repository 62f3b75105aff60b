// The names of `errc`, and the message of an `error`.
#include <valkeyxx/error.hpp>

#include <new>

#include "base/immortal.hpp"

namespace valkeyxx {

namespace {

const char* describe(errc code) noexcept {
    switch (code) {
        case errc::server_error:
            return "the server answered with an error";
        case errc::timed_out:
            return "timed out";
        case errc::cannot_connect:
            return "cannot connect";
        case errc::connection_lost:
            return "connection lost";
        case errc::too_many_redirects:
            return "too many redirects: the cluster's nodes disagree about which node serves the slot";
        case errc::no_topology:
            return "no node could tell the cluster's topology";
        case errc::not_a_cluster:
            return "the server runs without cluster mode";
        case errc::slot_not_served:
            return "no node serves the key's slot";
        case errc::cross_slot:
            return "the keys of one command hash to more than one slot";
        case errc::unknown_node:
            return "the node is not part of the cluster";
        case errc::invalid_url:
            return "the URL or address is not valid";
        case errc::invalid_argument:
            return "an argument is not valid; the command was not sent";
        case errc::unexpected_reply:
            return "the reply does not have the expected type";
        case errc::protocol_error:
            return "the server sent bytes that are not a valid reply";
        case errc::queue_full:
            return "too many commands are in progress";
        case errc::client_closed:
            return "the client was closed";
        case errc::partly_failed:
            return "the command failed on some of its nodes";
        case errc::transaction_conflict:
            return "a watched key was changed";
        case errc::cancelled:
            return "cancelled";
        case errc::access_denied:
            return "the user has no permission for this";
        case errc::authentication_failed:
            return "the server refuses the credentials";
        case errc::lock_lost:
            return "the lock is no longer held";
        case errc::after_fork:
            return "the client belongs to the parent process and cannot be used after fork()";
        case errc::out_of_memory:
            return "there is not enough memory";
    }
    return "unknown error";
}

// Whether the error is an error reply of the server.
bool is_answer(errc code) noexcept {
    return code == errc::server_error || code == errc::access_denied || code == errc::authentication_failed;
}

class category final : public std::error_category {
  public:
    [[nodiscard]] const char* name() const noexcept override { return "valkeyxx"; }
    [[nodiscard]] std::string message(int code) const override { return describe(static_cast<errc>(code)); }
    // Maps codes to the standard's conditions, for callers that do not know those of valkeyxx.
    [[nodiscard]] std::error_condition default_error_condition(int code) const noexcept override {
        if (code == static_cast<int>(errc::cancelled)) return std::errc::operation_canceled;
        if (code == static_cast<int>(errc::out_of_memory)) return std::errc::not_enough_memory;
        return {code, *this};
    }
};

// Errors are copied, joined and logged, and a server may send a text of any length. The end is kept, since the client
// adds its advice there. The result is so short that five of them can be joined.
void shorten(std::string& text) {
    constexpr std::size_t longest = std::size_t{32} * 1024;
    constexpr std::size_t kept_first = 4096;
    constexpr std::size_t kept_last = 1024;
    if (text.size() <= longest) return;
    const auto start_of_character = [&text](std::size_t at) {  // in UTF-8
        for (int i = 0; i < 3 && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U; ++i) --at;
        return at;
    };
    const std::size_t from = start_of_character(kept_first);
    const std::size_t to = start_of_character(text.size() - kept_last);
    std::string brief =
        text.substr(0, from) + " [" + std::to_string(to - from) + " bytes are left out] " + text.substr(to);
    text.swap(brief);  // an assignment may keep the memory
}

// "GET at 127.0.0.1:7000: ", or the part of it that is known.
std::string subject(const error::parts& p) {
    if (p.command.empty() && p.node.empty()) return {};
    if (p.command.empty()) return p.node + ": ";
    if (p.node.empty()) return p.command + ": ";
    return p.command + " at " + p.node + ": ";
}

// " (command at index 4; tried 2 times; the command may have run)", or nothing if there is nothing a reader must know.
std::string circumstances(const error::parts& p) {
    std::string all;
    if (p.position) all = "command at index " + std::to_string(*p.position);
    if (p.attempts > 1) all += (all.empty() ? "tried " : "; tried ") + std::to_string(p.attempts) + " times";
    const char* outcome = nullptr;
    if (p.executed == executed::unknown) outcome = "the command may have run";
    // An error reply already says what happened to the command.
    if (p.executed == executed::yes && (!is_answer(p.code) || p.unconfirmed)) outcome = "the command has run";
    if (outcome != nullptr) all += (all.empty() ? "" : "; ") + std::string{outcome};
    return all.empty() ? all : " (" + all + ")";
}

}  // namespace

const std::error_category& error_category() noexcept {
    static const base::immortal<category> the_category;
    return *the_category;
}

std::error_code make_error_code(errc code) noexcept {
    return {static_cast<int>(code), error_category()};
}

struct error::details {
    parts known;
    std::string message;

    explicit details(parts p) : known{std::move(p)} {
        for (std::string* each : {&known.text, &known.server_code, &known.command, &known.node}) shorten(*each);
        if (known.text.empty()) {
            known.text = describe(known.code);
        } else if (known.server_code.empty() && is_answer(known.code)) {
            known.server_code = known.text.substr(0, known.text.find(' '));
        }
        message = subject(known) + (known.refused.empty() ? "" : known.refused + " was refused: ") + known.text +
                  circumstances(known);
    }

    /// If an allocation fails, the error has only its code and `executed`.
    static std::shared_ptr<const details> of(parts p) {
        const auto code = static_cast<std::size_t>(p.code);
        const auto ran = static_cast<std::size_t>(p.unconfirmed ? executed::unknown : p.executed);
        try {
            return std::make_shared<const details>(std::move(p));
        } catch (const std::bad_alloc&) {
            return {std::shared_ptr<void>{}, &(*bare).at(code * outcomes + ran)};  // not owned: never destroyed
        }
    }

    /// For an error whose content another one has taken.
    static const details& of_moved_from() noexcept {
        constexpr auto code = static_cast<std::size_t>(errc::invalid_argument);
        return (*bare)[code * outcomes + static_cast<std::size_t>(executed::unknown)];
    }

  private:
    static constexpr std::size_t outcomes = 3;  // the number of values of `executed`

    static std::vector<details> make_bare() {
        std::vector<details> all;
        const auto codes = static_cast<std::size_t>(errc::out_of_memory) + 1;
        all.reserve(codes * outcomes);
        for (std::size_t i = 0; i < codes * outcomes; ++i) {
            all.emplace_back(
                parts{.code = static_cast<errc>(i / outcomes), .executed = static_cast<enum executed>(i % outcomes)});
        }
        return all;
    }
    static const base::immortal<std::vector<details>> bare;  // indexed by code and `executed`
};

// A program that runs out of memory while it starts may end.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization)
const base::immortal<std::vector<error::details>> error::details::bare{error::details::make_bare()};

error::error(parts p) : details_{details::of(std::move(p))} {}

const error::details& error::get() const noexcept {
    return details_ ? *details_ : details::of_moved_from();
}

errc error::which() const noexcept {
    return get().known.code;
}

const std::string& error::message() const noexcept {
    return get().message;
}

const std::string& error::text() const noexcept {
    return get().known.text;
}

std::string_view error::server_code() const noexcept {
    return get().known.server_code;
}

const std::string& error::command() const noexcept {
    return get().known.command;
}

const std::string& error::node() const noexcept {
    return get().known.node;
}

int error::attempts() const noexcept {
    return get().known.attempts;
}

enum executed error::executed() const noexcept {
    return get().known.executed;
}

std::span<const error> error::causes() const noexcept {
    return get().known.causes;
}

const std::string& error::refused_command() const noexcept {
    return get().known.refused;
}

std::optional<std::size_t> error::needed_size() const noexcept {
    return get().known.needed_size;
}

std::optional<std::size_t> error::position() const noexcept {
    return get().known.position;
}

bool error::may_have_run() const noexcept {
    return executed() == executed::unknown || (executed() == executed::yes && get().known.unconfirmed);
}

error error::with(std::string command, std::string node, int attempts, enum executed executed) const {
    parts p{.code = which(), .executed = executed};
    try {
        p = get().known;
        p.command = std::move(command);
        p.node = std::move(node);
        p.attempts = attempts;
        p.executed = executed;
    } catch (const std::bad_alloc&) {
        p = {.code = which(), .executed = executed, .unconfirmed = get().known.unconfirmed};
    }
    return error{std::move(p)};
}

error error::at(std::size_t position) const {
    try {
        parts p = get().known;
        p.position = position;
        return error{std::move(p)};
    } catch (const std::bad_alloc&) {
        return *this;
    }
}

error error::refusing(std::string command) const {
    try {
        parts p = get().known;
        p.refused = std::move(command);
        return error{std::move(p)};
    } catch (const std::bad_alloc&) {
        return *this;
    }
}

}  // namespace valkeyxx
