// The scripts by which a server runs commands once, however often it receives them. Decision 025
// describes the protocol.
//
// Beside the keys of the commands, in the same slot, the server keeps a record: the number of the last request that
// ran, with 16 digits, and its reply in MessagePack. After the reply of a script that has chosen RESP3, there is a 3.
// If a request with the same number arrives again, the script returns that reply. A request with a lower number is too
// late, and does nothing.
//
// Requests of one caller are sent without waiting for replies. If the server refuses one, it must refuse the next one,
// too. So a request can name the records of those before it, and the numbers there.
//
//   KEYS[1...]  the keys of the commands; none if the user has no right to pass them to a script. They come first,
//               since a proxy sends a script to the server of its first key
//   KEYS[...]   the records of the requests that it names; then its once_head::mark, if it has one
//   KEYS[last]  the record
//   ARGV[1]     the number of the request, with 16 digits; then those for these other records, and "+" after a mark
//   ARGV[2]     until when it may run, in milliseconds of the server's clock
//   ARGV[3]     the protocol of the connection: 2 or 3; 0: it must not run, only return the reply in its record;
//               1: it must not run, since it may be at the wrong server
//   ARGV[4]     how long the server keeps the record, in milliseconds
//   ARGV[5]     a once_form
//   ARGV[6...]  one command:  its code, and its words
//               several:      the size above which a reply is left out; then the code and the words of each
//               a script:     the database of the connection, and the arguments
//
// The code of a command is the number of its words plus its once_effect. It is negative if it runs with RESP2.
// 0 stands for a command of a group that is left out.
//
// The result is an error if nothing has run, and otherwise an array: a once_status, and the reply or array of replies.
// If once_form::one has run now, and its reply is an integer or a string, the result may be just that reply.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

enum class once_form : char {
    one = '1',
    named = 'k',        ///< one command; if it fails, there is no record, so that its name can be used again
    several = 'n',      ///< they fail independently of each other
    with_memory = 'm',  ///< the same, but the request is refused if there is no memory for its first write
    transaction = 't',  ///< several; if the server rejects one of them, none runs
    script = 's',       ///< a script of the user
    publishing = 'p',   ///< the same, and it may publish: an effect that the server does not count as a write
};

/// Several commands that fail independently of each other.
constexpr bool is_group(once_form form) noexcept {
    return form == once_form::several || form == once_form::with_memory;
}
constexpr bool is_script(once_form form) noexcept {
    return form == once_form::script || form == once_form::publishing;
}

/// What decides whether a server refuses a command.
enum class once_effect : std::uint16_t {
    writes = 0,
    reads = 10'000,
    needs_memory = 20'000,
    publishes = 30'000,  ///< an effect that is no write
};

enum class once_status : char {
    ran = '0',
    found = '1',        ///< the reply comes from the record
    not_renewed = '2',  ///< the same, and the server has refused to write the record again
    /// The server refuses writes, and nothing has changed. Its error precedes the reply. For a group, that has the
    /// replies of the reads; for a transaction, it is the number of the refused command, from 1.
    refused = '3',
};
/// nullopt: this is no result of the scripts.
std::optional<once_status> status_of(reply_view result) noexcept;
/// Whether the server has found the commands done, and has refused to write their record again. WAIT after it counts
/// for nothing.
inline bool has_not_renewed(reply_view result) noexcept {
    return status_of(result) == once_status::not_renewed;
}
/// Requires a status_of().
reply_view reply_in(reply_view result) noexcept;

struct once_script {
    std::string text;
    std::string digest;        ///< SHA1 in hexadecimal
    bool may_publish = false;  ///< for a script of the user
};
/// The script for commands. Valid until the end of the program.
const once_script& the_once_script();
/// The script that runs a script of the user.
once_script once_script_with(std::string_view program);
/// The script of find_outcome(), whose last key is the record.
std::string_view the_outcome_script();

/// The script that removes the reply from the record, its last key, if that still has the number ARGV[1]. ARGV[2] is
/// how long the server keeps the rest, in milliseconds.
std::string_view the_trimming_script() noexcept;

/// Whether this error concerns the record or the rights. Other errors may come from a command with a name.
bool is_refusal_of_script(std::string_view error) noexcept;
/// Whether this error says that the server runs no scripts at all.
bool is_without_scripts(std::string_view error) noexcept;

/// Whether this is the error for a request that names another one that has not run.
bool is_order_error(std::string_view error) noexcept;
/// Whether this is the error for a request that must not run, and whose record the server does not have.
bool is_gone_error(std::string_view error) noexcept;
/// Whether the request has not run, since the user has no right to scripts or to its record.
bool is_record_refused(const error& why);
/// Whether this is the error for a request that may be at the wrong server.
bool is_proxy_error(std::string_view error) noexcept;
/// Whether this error stands for a reply that was left out because of its size.
bool is_size_error(std::string_view error) noexcept;
/// For the reply to one command. Some errors only take the place of the reply of a command that has run.
bool has_failed(reply_view own) noexcept;

/// The server's clock, if this is the error for a request whose time is over, or too far ahead. Milliseconds since
/// 1970.
std::optional<std::chrono::milliseconds> read_clock_error(std::string_view error) noexcept;

}  // namespace valkeyxx::features
