// A single command that needs nothing but its reply.
//
// Nearly all commands are written to a ready connection and answered without an error, as those of a pipeline are (see
// bare_requests.hpp). So a command does not begin as a `request`: it becomes one only if something else happens to it.
// Until then, the multiplexer has it as slot_kind::lone, and its reply is decoded where its completion runs, without
// the engine's lock. If the thread that has sent it also reads the reply, it is slot_kind::awaited, and the reply is
// decoded immediately.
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
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

/// run() is called when the reply is there; for slot_kind::awaited, immediately and under the engine's lock.
class lone_command : public completion {
  public:
    /// Turns the command into a request that was written to `on`, and ends this object. Requires the engine's lock.
    virtual request& become_request(connection& on, std::uint64_t position) noexcept = 0;

    /// Called when it is written.
    /// @param number  in the order of submission
    void started(std::uint64_t number, io::time_point deadline) noexcept {
        size_ = bytes().size();
        number_ = number;
        deadline_ = deadline;
    }
    /// That of bytes(), after started(). The encoded command may not be in the processor's cache any more.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    [[nodiscard, gnu::always_inline]] std::string_view bytes() const noexcept { return command_.bytes(); }
    [[nodiscard]] const command_facts& facts() const noexcept { return command_.facts(); }

    /// @param text  has the bytes of the reply, and stays as it is until run() has returned
    /// @param at    where the reply begins in them
    void answered(const resp::node& reply, const base::bytes& text, std::size_t at, routing::node_id by) noexcept {
        text_ = &text;
        reply_ = reply;
        reply_.at += static_cast<std::uint32_t>(at);
        by_ = by;
    }
    /// In run(): the reply, which is not an error.
    [[nodiscard]] reply_view reply() const noexcept { return {text_->view().data(), &reply_}; }
    [[nodiscard]] routing::node_id answered_by() const noexcept { return by_; }

    // The multiplexer has this object where it otherwise has a request.
    [[nodiscard]] request* as_owner() noexcept { return reinterpret_cast<request*>(this); }
    [[nodiscard]] static lone_command& of(request* owner) noexcept { return *reinterpret_cast<lone_command*>(owner); }

  protected:
    /// @param c  must exist as long as this object
    explicit lone_command(const encoded_command& c) noexcept : command_{c} {}
    ~lone_command() = default;

    [[nodiscard]] const encoded_command& encoded() const noexcept { return command_; }

  private:
    const encoded_command& command_;
    std::size_t size_;
    std::uint64_t number_;
    io::time_point deadline_;
    const base::bytes* text_;
    resp::node reply_;
    routing::node_id by_;
};

}  // namespace valkeyxx::clients
