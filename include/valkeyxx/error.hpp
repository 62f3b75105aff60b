// Errors, and whether a failed command has run.
//
//   auto n = cluster.try_execute(incr("hits"));
//   if (!n && n.error().may_have_run()) audit(n.error().message());
#pragma once

#include <cstddef>
#include <cstdint>
#include <exception>
#include <iosfwd>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <vector>

#include <valkeyxx/detail/attributes.hpp>
#include <valkeyxx/detail/test_printing.hpp>

namespace valkeyxx {

/// Why a call failed. Each code can be converted to a `std::error_code` of `error_category()`.
enum class errc {
    server_error = 1,       ///< the server or a proxy returned an error: see error::server_code() and error::text()
    timed_out,              ///< the command did not finish, or too few replicas confirmed it, before its deadline
    cannot_connect,         ///< no connection to the node: refused, unreachable, or its name was not resolved
    connection_lost,        ///< the connection broke before the reply arrived
    too_many_redirects,     ///< too many redirects in a row: the nodes disagree about which of them serves the slot
    no_topology,            ///< no node could provide the topology
    not_a_cluster,          ///< the server does not run in cluster mode
    slot_not_served,        ///< no node serves the key's slot
    cross_slot,             ///< the keys of the command are in different slots
    unknown_node,           ///< the node that the command was meant for is not part of the cluster
    invalid_url,            ///< the URL or address is invalid
    invalid_argument,       ///< an argument, an option or the call itself is invalid; nothing was sent
    unexpected_reply,       ///< the reply does not fit the requested type, or the buffer of command::into()
    protocol_error,         ///< the reply is not valid RESP, or exceeds a limit
    queue_full,             ///< too many unfinished commands (see config::max_in_flight) or queued messages
    client_closed,          ///< the client was closed or moved from before the call had finished
    partly_failed,          ///< a command for several nodes or slots failed on some of them, or on all with different
                            ///< errors: see error::causes()
    transaction_conflict,   ///< a watched key or a version was changed: the transaction or update did not run
    access_denied,          ///< the ACL user may not run the command, or not on these keys or channels (NOPERM)
    authentication_failed,  ///< the server rejects the credentials, requires some, or does not let the user set up the
                            ///< connection (SELECT, READONLY)
    cancelled,              ///< cancelled through Asio or a cancel_scope; equals std::errc::operation_canceled
    lock_lost,              ///< the lock's lease has ended or its key is gone, and another client may hold it
    after_fork,             ///< the client belongs to the parent process: a forked child has to create its own
    out_of_memory,          ///< not enough memory for the call or its reply; equals std::errc::not_enough_memory. The
                            ///< client stays usable, but other commands may lose their connection
};

/// The category of `errc`. Its name is "valkeyxx". Thread-safe.
const std::error_category& error_category() noexcept;

/// Converts an `errc` to a `std::error_code`.
std::error_code make_error_code(errc code) noexcept;

/// The name of the code in logs and metrics: "timed_out".
std::string_view to_string(errc code) noexcept;

/// What is known about a failed command: whether it ran on the server. This does not say whether another attempt can
/// succeed.
enum class executed : std::uint8_t {
    no,       ///< it did not run: repeating it is safe
    unknown,  ///< it may have run: it was sent, but no reply arrived
    /// The server answered it, and the error says what happened. If the server refused it (WRONGTYPE, NOPERM, OOM,
    /// BUSY, MISCONF ...), nothing has changed, and after the last three a later attempt can succeed. It has taken
    /// effect if its reply cannot be used, or if too few replicas confirmed it. A script may have run in part.
    yes,
};

// A program may have its own to_string() for it.
template <>
inline constexpr bool detail::has_own_print<executed> = true;

/// For GoogleTest: "no", "unknown" or "yes".
template <class T>
    requires std::is_same_v<T, executed>
void PrintTo(const T& ran, std::ostream* out) {  // NOLINT(readability-identifier-naming): GoogleTest's name
    *out << (ran == T::no ? "no" : ran == T::yes ? "yes" : "unknown");
}

/// An error with its context. Cheap to copy, since copies share the details. Thread-safe to read.
///
/// An error contains no arguments of the command, since these may be secrets; only `cross_slot` names two keys. If an
/// error of the server repeats arguments, they are replaced by "...": `ERR Error in ACL SETUSER modifier '...': Syntax
/// error`. This works for the errors of Valkey and Redis about unknown commands, ACL SETUSER, HELLO, scripts that do
/// not compile, SENTINEL SET, consumer groups and coordinates. Names remain: of commands, subcommands, options, users,
/// nodes and script variables. Errors that scripts, modules or proxies write themselves may contain anything.
class error {
  public:
    /// The parts of an error, for code that creates errors, such as tests and mocks.
    struct parts {
        errc code = errc::server_error;
        std::string text = {};     ///< the cause without the context; if the server returned an error, its text
        std::string command = {};  ///< the name of the command, such as "GET" or "CLUSTER INFO"
        std::string node = {};     ///< the node, as "host:port"; empty if there is none
        int attempts = 0;          ///< how often the client tried to send the command
        enum executed executed = executed::no;
        std::vector<error> causes = {};            ///< for a command for several nodes: the error of each
        std::string server_code = {};              ///< the server's error code, if it is not the first word of `text`
        std::string refused = {};                  ///< for a transaction: the command that the server rejected
        std::optional<std::size_t> position = {};  ///< for a command of a pipeline or transaction: its index there
        bool unconfirmed = false;                  ///< a write that has run, and that too few replicas have confirmed
        std::optional<std::size_t> needed_size = {};  ///< of a reply for which the caller's buffer is too small
    };

    explicit error(parts p);
    error(errc code, std::string text) : error(parts{.code = code, .text = std::move(text)}) {}

    /// The code, for example for `switch`.
    [[nodiscard]] errc which() const noexcept;
    /// The code as the standard library and Asio use it.
    [[nodiscard]] std::error_code code() const noexcept { return make_error_code(which()); }
    /// One sentence for users or logs: the cause, the command, the node and the number of attempts.
    [[nodiscard]] const std::string& message() const noexcept;
    /// The cause without the context. If the server returned an error, its text, without the arguments that it repeats
    /// (see above). to_line() escapes its control characters for a terminal.
    [[nodiscard]] const std::string& text() const noexcept;
    /// The server's error code, which is the first word of its error: "WRONGTYPE", "NOPERM", "ERR" ... Set for
    /// `server_error`, `access_denied` and `authentication_failed`; also for `cannot_connect` and `no_topology` if a
    /// server's error is the cause (such as "WRONGPASS", after which a credential_source may supply another password).
    /// Otherwise empty.
    [[nodiscard]] std::string_view server_code() const noexcept;
    /// The name of the command, such as "GET".
    [[nodiscard]] const std::string& command() const noexcept;
    /// The command because of which the server discarded a transaction; otherwise empty.
    [[nodiscard]] const std::string& refused_command() const noexcept;
    /// For a command of a pipeline or transaction: its index there, which starts at 0. message() contains it, too.
    [[nodiscard]] std::optional<std::size_t> position() const noexcept;
    /// If the buffer of command::into() is too small: the size of the string, in bytes.
    [[nodiscard]] std::optional<std::size_t> needed_size() const noexcept;
    /// The node, as "host:port"; empty if there is none.
    [[nodiscard]] const std::string& node() const noexcept;
    [[nodiscard]] int attempts() const noexcept;  ///< how often the client tried to send the command
    /// Whether the command ran. Only `no` guarantees that it did not.
    [[nodiscard]] enum executed executed() const noexcept;
    /// True if the command may have taken effect although it has failed: its reply was lost, or it has run and too few
    /// replicas have confirmed it. Do not send it again then, unless a second run does no harm. False for a reply that
    /// could not be decoded: executed() is `yes` then.
    [[nodiscard]] bool may_have_run() const noexcept;

    /// For a command in several parts, as with `partly_failed`: the error of each node or slot that failed.
    [[nodiscard]] std::span<const error> causes() const noexcept;

    /// A copy of the error with this context.
    [[nodiscard]] error with(std::string command, std::string node, int attempts, enum executed executed) const;
    /// A copy of the error with this refused_command().
    [[nodiscard]] error refusing(std::string command) const;
    /// A copy of the error with this position().
    [[nodiscard]] error at(std::size_t position) const;

    /// `access_denied` and `authentication_failed` also compare equal to `server_error`. Use which() or code() to
    /// distinguish them.
    friend bool operator==(const error& e, errc code) noexcept {
        return e.which() == code || (code == errc::server_error &&
                                     (e.which() == errc::access_denied || e.which() == errc::authentication_failed));
    }

  private:
    struct details;
    [[nodiscard]] const details& get() const noexcept;

    std::shared_ptr<const details> details_;
};

/// Writes error::message().
template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, const error& e) {
    return out << e.message();
}

/// The exception that `execute` and result::value() throw. what() returns `error().message()`.
// Visible also in programs that are compiled with -fvisibility=hidden, which otherwise could not catch it: the type
// that a shared library throws must be theirs.
class [[VALKEYXX_VISIBLE]] exception : public std::exception {
  public:
    explicit exception(valkeyxx::error e) noexcept : error_{std::move(e)} {}
    [[nodiscard]] const char* what() const noexcept override { return error_.message().c_str(); }
    [[nodiscard]] const valkeyxx::error& error() const noexcept { return error_; }
    [[nodiscard]] std::error_code code() const noexcept { return error_.code(); }

  private:
    valkeyxx::error error_;
};

}  // namespace valkeyxx

template <>
struct std::is_error_code_enum<valkeyxx::errc> : std::true_type {};
