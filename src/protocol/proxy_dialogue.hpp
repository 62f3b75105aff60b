// What a client and a proxy say to each other until the proxy has connected to the server. Afterwards, all bytes belong
// to client and server.
//
//   const auto dialogue = proxy_dialogue::begin(proxy, server, {});
//   while (dialogue->next() == proxy_dialogue::step::write) ...    // then read, and so on, until done or failed
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/proxy.hpp>

namespace valkeyxx::protocol {

class proxy_dialogue {
  public:
    enum class step : std::uint8_t {
        write,   ///< send to_write(), and report written()
        read,    ///< receive at most to_read() bytes, and report them with received()
        done,    ///< the proxy has connected to the server
        failed,  ///< problem() says why
    };

    /// @param to       the server; the proxy looks up its name
    /// @param numeric  the 4 or 16 bytes of its host if that is an IP address; empty: it is a name
    static std::unique_ptr<proxy_dialogue> begin(const proxy_server& by, const endpoint& to, std::string numeric);

    proxy_dialogue(const proxy_dialogue&) = delete;
    proxy_dialogue& operator=(const proxy_dialogue&) = delete;
    virtual ~proxy_dialogue() = default;

    [[nodiscard]] step next() const noexcept { return next_; }
    [[nodiscard]] std::string_view to_write() const noexcept { return std::string_view{request_}.substr(written_); }
    void written(std::size_t bytes) noexcept {
        written_ += bytes;
        if (written_ == request_.size()) next_ = step::read;
    }
    /// Never more than the rest of the proxy's answer: a server may speak first, as when it has too many clients.
    [[nodiscard]] std::size_t to_read() const noexcept { return expected_ - answer_.size(); }
    void received(std::string_view bytes);
    /// What the proxy did; a sentence that continues "the proxy ...". Contains neither user nor password.
    [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

  protected:
    proxy_dialogue() = default;

    /// Sends `request`, and expects an answer of at least this many bytes.
    void say(std::string request, std::size_t answer);
    /// The answer is longer: `total` bytes.
    void expect(std::size_t total) noexcept { expected_ = total; }
    void finish() noexcept { next_ = step::done; }
    void fail(std::string problem);
    /// All expected bytes have arrived.
    virtual void answered(std::string_view answer) = 0;

  private:
    step next_ = step::write;
    std::string request_;
    std::size_t written_ = 0;
    std::string answer_;
    std::size_t expected_ = 0;
    std::string problem_;
};

}  // namespace valkeyxx::protocol
