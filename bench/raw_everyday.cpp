// The limit of the scenarios `everyday_*`: it copies requests that were encoded before, and knows the length of a
// reply.
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "everyday.hpp"
#include "raw_protocol.hpp"
#include "raw_socket.hpp"

namespace valkeyxx::bench {
namespace {

std::string encoded(everyday::words command) {
    std::string bytes = "*" + std::to_string(command.size()) + "\r\n";
    for (const std::string_view word : command)
        bytes.append("$").append(std::to_string(word.size())).append("\r\n").append(word).append("\r\n");
    return bytes;
}

// The replies of all operations of a scenario have their strings and integers at the same places.
class reply_layout {
  public:
    /// @param all  the replies to one operation, of which only the last one has values to check
    reply_layout(std::string_view all, std::size_t replies) : size_{all.size()} {
        std::size_t at = 0;
        for (; replies > 1; --replies) at = all.find('\n', at) + 1;
        while (at < all.size()) {
            const std::size_t next = all.find('\n', at) + 1;
            const place line{.at = at + 1, .size = next - at - 3};
            const char type = all[at];
            at = next;
            if (type == '-') die("the server has refused a command: " + std::string{all});
            if (type == ':') integers_.push_back(line);
            if (type == '+') strings_.push_back(line);
            if (type == '$') {
                strings_.push_back({.at = next, .size = static_cast<std::size_t>(number_in(all.data(), line))});
                at += strings_.back().size + 2;
            }
        }
    }

    [[nodiscard]] std::size_t size() const { return size_; }
    bool is_right(const everyday& load, std::uint32_t key, const char* reply) {
        texts_.clear();
        numbers_.clear();
        for (const place one : strings_) texts_.emplace_back(reply + one.at, one.size);
        for (const place one : integers_) numbers_.push_back(number_in(reply, one));
        return load.is_reply(key, texts_, numbers_);
    }

  private:
    struct place {
        std::size_t at;
        std::size_t size;
    };
    static std::int64_t number_in(const char* reply, place digits) {
        std::int64_t number = -1;  // stays if there are none
        std::from_chars(reply + digits.at, reply + digits.at + digits.size, number);
        return number;
    }

    std::size_t size_;
    std::vector<place> strings_;
    std::vector<place> integers_;
    std::vector<std::string_view> texts_;
    std::vector<std::int64_t> numbers_;
};

// The replies to a request, whose end is known from that to a PING behind it.
std::string replies_to(raw_socket& server, const std::string& request) {
    constexpr std::string_view pong = "+PONG\r\n";
    server.send_all(request);
    std::string replies = server.ask("PING", pong);
    replies.resize(replies.size() - pong.size());
    return replies;
}

void run_everyday(job& j) {
    const everyday load{j};
    raw_socket server{j.ports().front()};
    const std::string digest = replies_to(server, encoded({"SCRIPT", "LOAD", load.script_text()})).substr(5, 40);
    std::vector<std::string> requests(key_count);
    for (std::uint32_t key = 0; key < key_count; ++key)
        load.commands(key, digest, [&](everyday::words command) { requests[key] += encoded(command); });
    reply_layout layout{replies_to(server, requests.front()), load.replies()};
    raw_reader reader{layout.size()};
    std::vector<std::uint32_t> keys(j.what.width);
    std::string batch;

    j.repeat([&] {
        batch.clear();
        for (std::uint32_t& key : keys) batch += requests[key = j.pick()];
        server.send_all(batch);
        for (std::size_t answered = 0; answered < keys.size();) {
            reader.take(server.receive(reader.space()), [&](const char* reply) {
                const std::uint32_t key = keys[answered++];
                if (!layout.is_right(load, key, reply)) j.wrong_reply(key);
            });
        }
    });
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration everyday_commands{"raw", everyday_scenarios, run_everyday};

}  // namespace
}  // namespace valkeyxx::bench
