// Follows both directions of a connection, to tell which commands each reply answers.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "testing/protocol/peer_kind.hpp"
#include "testing/protocol/reply_splitter.hpp"
#include "testing/protocol/request_reader.hpp"

#include <valkeyxx/testing/command_pattern.hpp>

namespace valkeyxx::testing {

/// It stops following, and passes everything, if the peer is a server, sends inline commands, or uses MONITOR or
/// CLIENT REPLY.
class conversation {
  public:
    /// Gets the requests that have run: one, or those of a transaction with its EXEC. Returns whether their reply
    /// passes.
    using judge = std::function<bool(std::vector<command_words> requests)>;

    void requested(std::string_view bytes);
    /// Returns the bytes that pass. After a reply that does not, nothing passes any more. Errors always pass, and so
    /// does the null of a blocking command whose time is over.
    std::string replied(std::string_view bytes, const judge& passes);

    [[nodiscard]] peer_kind peer() const { return peer_; }

  private:
    struct awaited {
        command_words request;
        std::size_t confirmations = 0;  // of SUBSCRIBE and its like, which get one for each channel instead of a reply
    };

    void note_request(command_words request);
    std::vector<command_words> answered_by(std::string_view bytes);
    bool take_as_push(std::string_view bytes);

    request_reader requests_;
    reply_splitter replies_;
    std::deque<awaited> awaited_;
    std::optional<std::vector<command_words>> transaction_;
    peer_kind peer_ = peer_kind::unknown;
    bool has_pinged_ = false;
    bool follows_ = true;
    bool has_lost_ = false;
    bool subscribed_in_resp2_ = false;
};

}  // namespace valkeyxx::testing
