// Turns commands into one request that takes effect once, however often it is sent: a call of once_script.
//
//   once_request r{once_form::one, {.name = "...", .number = 7, .kept_for = 10min}, members};
//   r.set_terms(until, 3);   // before each attempt
//   r.bytes()                // EVALSHA digest numkeys key ... argument ...
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "features/exactly_once/once_member.hpp"
#include "features/exactly_once/once_script.hpp"

namespace valkeyxx::features {

/// The server's record of a request.
struct once_record {
    std::string name;                      ///< its key, in the slot of the commands
    std::uint64_t number = 0;              ///< at least 1; higher than those of earlier requests with this record
    std::chrono::milliseconds kept_for{};  ///< at least twice the time that the request may take
};

class once_request {
  public:
    /// The commands must have keys in the slot of the record, or the server has no cluster mode. They are copied.
    /// @param how      for a script of the user: once_form::script
    /// @param setting  for several commands: most_packed(); for a script: the database of the connection
    /// @param script   that of once_script_with() for a script, otherwise the_once_script()
    once_request(once_form how, const once_record& record, std::span<const once_member> commands,
                 std::uint64_t setting = 0, const once_script& script = the_once_script());

    /// The server runs this request only after `before`, and refuses it otherwise: see is_order_error(). Both must be
    /// for one slot.
    void run_after(const once_request& before);

    /// @param latest    after this time of the server's clock, the request does nothing; since 1970
    /// @param protocol  of the connection: 2 or 3; 0 or 1: the request must not run: see once_script.hpp
    /// @param in_order  false: the request of run_after() has ended
    void set_terms(std::chrono::milliseconds latest, int protocol, bool in_order = true) noexcept;

    /// The same request, with only the records as keys of the script.
    [[nodiscard]] once_request without_keys() const;
    /// The request that removes the reply from the record of this one.
    /// @param names_key  its first key is that of this request, for a proxy
    [[nodiscard]] std::string trimming(bool names_key) const;
    /// Whether the request is right at the server of its first key, wherever a proxy keeps other keys.
    [[nodiscard]] bool follows_first_key() const noexcept { return follows_first_key_; }

    [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }
    [[nodiscard]] once_form form() const noexcept { return form_; }

  private:
    once_request() = default;
    [[nodiscard]] std::string_view number() const noexcept;
    // Where the header of ARGV[1] begins.
    [[nodiscard]] std::size_t arguments_at() const noexcept;

    std::string bytes_;
    std::size_t terms_at_ = 0;
    std::size_t after_at_ = 0;  // the number of the request before; 0: there is none
    once_form form_ = once_form::one;
    bool follows_first_key_ = false;
};

/// The same request with the text of its script instead of the digest, in parts: for a server that does not know it.
struct whole_once_request {
    std::string head;
    std::string_view tail;  ///< refers to the request
};
whole_once_request with_script(std::string_view once_request, const once_script& script);

}  // namespace valkeyxx::features
