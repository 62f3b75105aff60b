#include "protocol/proxy_dialogue.hpp"

#include <utility>

#include "protocol/http_connect.hpp"
#include "protocol/socks5.hpp"

namespace valkeyxx::protocol {

std::unique_ptr<proxy_dialogue> proxy_dialogue::begin(const proxy_server& by, const endpoint& to, std::string numeric) {
    if (by.protocol == proxy_protocol::socks5) return std::make_unique<socks5>(by, to, std::move(numeric));
    return std::make_unique<http_connect>(by, to);
}

void proxy_dialogue::say(std::string request, std::size_t answer) {
    request_ = std::move(request);
    written_ = 0;
    answer_.clear();
    expected_ = answer;
    next_ = step::write;
}

void proxy_dialogue::fail(std::string problem) {
    problem_ = std::move(problem);
    next_ = step::failed;
}

void proxy_dialogue::received(std::string_view bytes) {
    answer_ += bytes;
    if (answer_.size() == expected_) answered(answer_);
}

}  // namespace valkeyxx::protocol
