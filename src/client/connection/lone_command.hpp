// A single command that needs nothing but its reply.
//
// Nearly all commands are written to a ready connection and answered without an error, as those of a pipeline are (see
// bare_requests.hpp). So a command does not begin as a `request`: it becomes one only if something else happens to it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"
#include "client/connection/completion.hpp"
#include "client/connection/request.hpp"
#include "io/clock.hpp"
#include "resp/decoder.hpp"
#include "routing/router.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/spare_text.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class lone_command {
  public:
    /// Whether the command can be one.
    [[nodiscard]] static bool suits(const encoded_command& c) noexcept {
        return detail::is_plain(c.facts(), c.options());
    }

    /// Turns the command into a request that was written to `on`, and ends this object. Requires the engine's lock.
    virtual request& become_request(connection& on, std::uint64_t position) noexcept = 0;

    /// Called before it is started.
    void set_deadline(io::time_point deadline) noexcept { deadline_ = deadline; }
    /// Called when it is written.
    /// @param number  in the order of submission
    void started(std::uint64_t number, std::size_t size) noexcept {
        size_ = size;
        number_ = number;
    }
    /// That of bytes(), after started(). The encoded command may not be in the processor's cache any more.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    [[nodiscard, gnu::always_inline]] std::string_view bytes() const noexcept { return command_.bytes(); }
    [[nodiscard]] bool is_inline() const noexcept { return command_.is_inline(); }
    [[nodiscard]] const command_facts& facts() const noexcept { return command_.facts(); }

    // The multiplexer has this object where it otherwise has a request.
    [[nodiscard]] request* as_owner() noexcept { return reinterpret_cast<request*>(this); }
    template <class Kind = lone_command>
    [[nodiscard]] static Kind& of(request* owner) noexcept {
        return static_cast<Kind&>(*reinterpret_cast<lone_command*>(owner));
    }

  protected:
    /// @param c  must exist as long as this object; requires suits(c)
    explicit lone_command(const encoded_command& c) noexcept : command_{c} {}
    ~lone_command() = default;

    [[nodiscard]] const encoded_command& encoded() const noexcept { return command_; }

  private:
    const encoded_command& command_;
    std::size_t size_;
    std::uint64_t number_;
    io::time_point deadline_;
};

/// A command of a synchronous client: a thread waits for its reply. The multiplexer has it as entry_kind::awaited.
class awaited_command : public lone_command {
  public:
    /// Called under the engine's lock. The reply is not an error.
    virtual void take(reply_view reply, routing::node_id by) noexcept = 0;

  protected:
    using lone_command::lone_command;
    ~awaited_command() = default;
};

/// The replies to those asynchronous commands whose completions one thread runs in one round.
struct lone_replies {
    base::bytes text;
    detail::spare_text spare;
    bool spare_in_use = false;  ///< a completion is running the others, by closing the client
};

/// A command of an asynchronous client. The multiplexer has it as entry_kind::lone. Its reply is decoded in run(),
/// without the engine's lock.
class async_command : public lone_command, public completion {
  public:
    /// For a command that was not written: submits a request instead, and ends this object. Requires the engine's lock.
    virtual void submit_as_request() noexcept = 0;

    /// @param among  gets the bytes of the reply, and keeps them until run() has returned
    /// @param at     where the reply begins in them
    void answered(const resp::node& reply, lone_replies& among, std::size_t at, routing::node_id by) noexcept {
        among_ = &among;
        reply_ = reply;
        reply_.at += static_cast<std::uint32_t>(at);
        by_ = by;
        prefetch_receiver();
    }

  protected:
    using lone_command::lone_command;
    ~async_command() = default;

    // In run():
    /// It is not an error.
    [[nodiscard]] reply_view reply() const noexcept { return {among_->text.view().data(), &reply_}; }
    [[nodiscard]] lone_replies& among() const noexcept { return *among_; }
    [[nodiscard]] routing::node_id answered_by() const noexcept { return by_; }

  private:
    // run() will need the receiver, with its command and its handler. They are the members before the call_storage that
    // this object is in.
    void prefetch_receiver() const noexcept {
        constexpr std::ptrdiff_t usual_size = 240;
        prefetch_call(this, -usual_size);
        prefetch_call(this, -usual_size + 128);
    }

    lone_replies* among_;
    resp::node reply_;
    routing::node_id by_;
};

}  // namespace valkeyxx::clients
