// A request is words that end with a zero byte, and an answer begins with + or -. Each side ends its half of the
// connection after its message.
#include "cli/playground/control_socket.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <sstream>
#include <stdexcept>
#include <string_view>

#include "cli/connection/time_limit.hpp"
#include "testing/system/native.hpp"

namespace valkeyxx::cli::playground {
namespace {

using testing::unique_fd;

constexpr std::size_t longest_request = 16 * 1024;
constexpr std::chrono::seconds request_limit{5};
constexpr std::chrono::minutes answer_limit{3};  // beyond the limits within a fault

std::string socket_name(std::uint16_t port) {
    return "playground-" + std::to_string(port);
}

// After a call that has failed: whether to repeat it.
bool is_ready_again(const unique_fd& peer, decltype(pollfd::events) event, const time_limit& limit) {
    if (errno != EAGAIN && errno != EINTR) return false;
    pollfd waiting{peer.get(), event, 0};
    return ::poll(&waiting, 1, static_cast<int>(limit.left().count())) != 0;
}

bool send_message(const unique_fd& peer, std::string_view message, const time_limit& limit) {
    while (!message.empty()) {
        const auto sent = testing::native::send_bytes(peer.get(), message);
        if (sent < 0 && !is_ready_again(peer, POLLOUT, limit)) return false;
        if (sent > 0) message.remove_prefix(static_cast<std::size_t>(sent));
    }
    ::shutdown(peer.get(), SHUT_WR);  // fails if the peer has gone, which the next read reports
    return true;
}

// Empty unless all of it comes.
std::string receive_message(const unique_fd& peer, const time_limit& limit) {
    std::string message;
    std::array<char, 4096> part{};
    while (message.size() <= 2 * longest_request) {  // an answer may quote the request
        const auto size = ::recv(peer.get(), part.data(), part.size(), 0);
        if (size == 0) return message;
        if (size < 0 && !is_ready_again(peer, POLLIN, limit)) break;
        if (size > 0) message.append(part.data(), static_cast<std::size_t>(size));
    }
    return {};
}

}  // namespace

control_socket::control_socket(std::uint16_t port) : listener_{socket_name(port)} {}

void control_socket::answer(const std::function<std::string(const fault_words&)>& run) {
    const unique_fd peer = listener_.accept();
    if (!peer) return;
    const std::string received = receive_message(peer, time_limit{request_limit});
    if (!received.ends_with('\0')) return;
    std::istringstream request{received};
    fault_words words;
    for (std::string word; std::getline(request, word, '\0');) words.push_back(word);
    std::string outcome;
    try {
        outcome = '+' + run(words);
    } catch (const std::exception& failure) {
        outcome = std::string{"-"} + failure.what();
    }
    outcome.resize(std::min(outcome.size(), 2 * longest_request));
    send_message(peer, outcome, time_limit{request_limit});  // fails if the caller has not waited
}

std::string ask_playground(std::uint16_t port, const fault_words& words) {
    std::string request;
    for (const std::string& word : words) request.append(word).push_back('\0');
    if (request.size() > longest_request) throw std::runtime_error{"the arguments of a fault must fit into 16 KiB"};
    const unique_fd peer = system::connect_privately(socket_name(port));
    if (!peer) {
        throw std::runtime_error{"no playground of yours is ready at port " + std::to_string(port) +
                                 ". Name the first port of the URL that it has printed"};
    }
    const time_limit limit{answer_limit};
    const std::string outcome = send_message(peer, request, limit) ? receive_message(peer, limit) : "";
    if (outcome.empty()) {
        throw std::runtime_error{"the playground at port " + std::to_string(port) +
                                 " has not answered. Check whether it has ended or is suspended"};
    }
    if (outcome.front() != '+') throw std::runtime_error{outcome.substr(1)};
    return outcome.substr(1);
}

}  // namespace valkeyxx::cli::playground
