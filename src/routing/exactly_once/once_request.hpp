// Turns commands into one request that takes effect once, however often it is sent: a call of once_script.
//
//   once_request r{once_request::form::one, {.name = "...", .number = 7, .kept_for = 10min}, members};
//   r.set_terms(until, 3);   // before each attempt
//   r.bytes()                // EVALSHA digest numkeys key ... argument ...
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "routing/exactly_once/once_script.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// A command for a request that takes effect once.
struct once_member {
    std::string_view bytes;  ///< the encoded command
    const command_facts* facts;
};

/// Whether a second run of the command would do harm.
bool harmful_twice(const command_facts& command) noexcept;

/// Why the command cannot be part of such a request; nullptr: it can.
const char* once_obstacle(const once_member& command);

/// A name for a command that the user has chosen. It follows the command in its bytes, in the form of another request.
/// If the user has changed the name, several follow, and the last one counts.
struct once_name {
    std::string_view text;
    std::chrono::milliseconds kept_for{};
};
once_name read_once_name(std::string_view command);
/// The command without its names.
std::string_view without_once_name(std::string_view command);

/// Whether it is EVAL, which runs a script of the user.
bool has_program(const command_facts& command) noexcept;

/// The server's record of a request.
struct once_record {
    std::string name;                      ///< its key, in the slot of the commands
    std::uint64_t number = 0;              ///< at least 1; higher than those of earlier requests with this record
    std::chrono::milliseconds kept_for{};  ///< at least twice the time that the request may take
};

class once_request {
  public:
    enum class form : char {
        one = '1',          ///< the reply is that of the command
        several = 'n',      ///< the reply is an array
        with_memory = 'm',  ///< the same, but if there is no memory for one of the commands, none runs
        script = 's',       ///< a script of the user (EVAL); its result may be an error
        transaction = 't',  ///< the same, but if the server rejects one of the commands, none runs
    };

    /// The commands must have keys in the slot of the record. They are copied.
    /// @param script  that of once_script_with() for a script, otherwise the_once_script()
    once_request(form how, const once_record& record, std::span<const once_member> commands,
                 const once_script& script = the_once_script());

    /// The server runs this request only after `before`, and refuses it otherwise: see is_order_error(). Both must be
    /// for one slot.
    void run_after(const once_request& before);

    /// @param latest    after this time of the server's clock, the request does nothing; since 1970
    /// @param protocol  of the connection: 2 or 3
    /// @param in_order  false: the request of run_after() has ended
    void set_terms(std::chrono::milliseconds latest, int protocol, bool in_order = true) noexcept;

    [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }

  private:
    [[nodiscard]] std::string_view number() const noexcept;

    std::string bytes_;
    std::size_t terms_at_ = 0;
    std::size_t after_at_ = 0;  // the number of the request before; 0: there is none
};

/// The same request with the text of its script instead of the digest, in parts: for a server that does not know it.
struct whole_once_request {
    std::string head;
    std::string_view tail;  ///< refers to the request
};
whole_once_request with_script(std::string_view once_request, const once_script& script);

/// The reply to a command, as the script has returned it: a counter with more than 53 bits arrives as a string, and
/// becomes an integer again.
/// @param room  for the result
reply_view as_counter(const listed_command& command, reply_view reply, resp::node& room) noexcept;

}  // namespace valkeyxx::routing
