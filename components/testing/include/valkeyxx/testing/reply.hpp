// What a scripted server does with a command.
//
//   server.expect(get("name"), "Ada");
//   server.expect(hgetall("user:1"), reply::map({{"name", "Ada"}, {"city", "London"}}));
//   server.expect("INCR", reply::close());
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/detail/requirements.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::testing {

/// A value, an error, silence or a closed connection. Values have the shape that the server's documentation gives, and
/// are sent in the protocol of the connection.
class reply {
  public:
    /// A bulk string.
    reply(std::string_view text);
    reply(const std::string& text) : reply{std::string_view{text}} {}
    reply(const char* text) : reply{std::string_view{text}} {}
    /// An integer. Servers also send true and false so.
    template <std::integral Integer>
    reply(Integer number) : reply{encoded(':' + std::to_string(number) + "\r\n")} {}
    /// A double; in RESP2, a bulk string.
    reply(double number);
    /// A null, as for a missing key.
    reply(std::nullopt_t /*none*/);
    reply(std::nullptr_t) = delete;  // write std::nullopt

    /// The simple string OK.
    static reply ok();
    /// A simple string, or an error, which begins with its code: `error("OOM command not allowed")`. Both throw
    /// std::invalid_argument if the text has a line end.
    static reply status(std::string_view text);
    static reply error(std::string_view text);
    /// Both throw std::invalid_argument for an element that is silence() or close(), or has after().
    static reply array(const std::vector<reply>& elements);
    static reply map(const std::vector<std::pair<reply, reply>>& entries);

    /// No answer, as from a server that hangs. Later commands on the same connection get none either.
    static reply silence();
    /// The connection is closed instead of an answer: to the client, the reply is lost.
    static reply close();

    /// The same, but so much later. Later replies on the same connection wait for it.
    [[nodiscard]] reply after(time_span delay) const;

  private:
    friend struct reply_access;
    enum class kind : std::uint8_t { value, silence, close };

    reply() = default;
    static reply encoded(const std::string& bytes);
    void append(const reply& element);

    std::string resp2_;
    std::string resp3_;
    kind kind_ = kind::value;
    std::chrono::milliseconds delay_{0};
};

}  // namespace valkeyxx::testing
