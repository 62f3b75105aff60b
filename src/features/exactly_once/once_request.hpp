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

#include <boost/container/small_vector.hpp>

#include "features/exactly_once/once_member.hpp"
#include "features/exactly_once/once_script.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::features {

/// The server's record of a request.
struct once_record {
    std::string name;                      ///< its key, in the slot of the commands
    std::uint64_t number = 0;              ///< at least 1; higher than those of earlier requests with this record
    std::chrono::milliseconds kept_for{};  ///< at least twice the time that the request may take
};

/// How one attempt of a request begins.
struct once_head {
    /// The server runs the request only if these records have these numbers: see is_order_error().
    std::span<const once_record* const> earlier = {};
    /// The server gives this record its number if the request is in order, whether it runs or not. Later requests
    /// cannot name a record with a user's name, since that may be there already.
    const once_record* mark = nullptr;
    bool has_keys = true;   ///< false: only the records are keys of the script
    bool is_whole = false;  ///< with the text of the script instead of its digest
};

class once_request {
  public:
    /// The commands must have keys in the slot of the record, or the server has no cluster mode. They are copied.
    /// @param how      for a script of the user: once_form::script
    /// @param setting  for several commands: most_packed(); for a script: the database of the connection
    /// @param script   that of once_script_with() for a script, otherwise the_once_script()
    once_request(once_form how, once_record record, std::span<const once_member> commands, std::uint64_t setting = 0,
                 const once_script& script = the_once_script());

    /// @param latest    after this time of the server's clock, the request does nothing; since 1970
    /// @param protocol  of the connection: 2 or 3; 0 or 1: the request must not run: see once_script.hpp
    void set_terms(std::chrono::milliseconds latest, int protocol) noexcept;

    /// Later attempts do not run this command of a group. The replies to the others keep their places, so that the
    /// record of any attempt fits. Changes nothing if it throws.
    void leave_out(std::size_t nth);

    /// The request as it was made, with an empty once_head.
    [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }
    /// Any attempt consists of its head and tail().
    /// @param room  may be used for the result
    [[nodiscard]] std::string_view head(const once_head& how, const once_script& script, std::string& room) const;
    [[nodiscard]] std::string_view tail() const noexcept {
        return shorter_tail_.empty() ? bytes().substr(tail_at_) : shorter_tail_;
    }

    /// The request that removes the reply from the record of this one.
    /// @param names_key  its first key is that of this request, for a proxy
    [[nodiscard]] std::string trimming(bool names_key) const;

    /// Whether the request is right at the server of its first key, wherever a proxy keeps other keys.
    [[nodiscard]] bool follows_first_key() const noexcept { return follows_first_key_; }
    /// Whether it has independent commands, and these have different keys.
    [[nodiscard]] bool joins_keys() const noexcept { return joins_keys_; }
    [[nodiscard]] const listed_command& first_command() const noexcept { return *first_; }
    [[nodiscard]] once_form form() const noexcept { return form_; }
    [[nodiscard]] const once_record& record() const noexcept { return record_; }
    /// Those of its commands, each once.
    [[nodiscard]] std::span<const routing::key_id> keys() const noexcept { return {keys_.data(), keys_.size()}; }

  private:
    once_record record_;
    const listed_command* first_;
    std::string bytes_;
    std::string shorter_tail_;  // after leave_out()
    boost::container::small_vector<routing::key_id, 1> keys_;
    // In `bytes_`: the keys of the commands, the record, and ARGV[2].
    std::size_t keys_at_ = 0;
    std::size_t record_at_ = 0;
    std::size_t tail_at_ = 0;
    std::size_t key_words_ = 0;
    std::size_t other_words_ = 0;
    once_form form_ = once_form::one;
    bool follows_first_key_ = false;
    bool joins_keys_ = false;
};

}  // namespace valkeyxx::features
