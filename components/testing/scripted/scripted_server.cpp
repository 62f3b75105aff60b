#include <valkeyxx/testing/scripted_server.hpp>

#include <iostream>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "testing/protocol/url_text.hpp"
#include "testing/scripted/expectations.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/scripted/scripted_node.hpp"

namespace valkeyxx::testing {

struct scripted_server::state {
    std::mutex mutex;
    expectations expected;
    scripted_node node{expected};
    std::string seen_problems;
    // Last, since its thread uses the others.
    fake_server sockets{fake_server::connection_handler{[this](int connection, const command_words& request) {
        const std::lock_guard lock{mutex};
        return node.respond(connection, request);
    }}};
};

scripted_server::scripted_server() : state_{std::make_unique<state>()} {
    const std::lock_guard lock{state_->mutex};
    state_->node.announce(state_->sockets.port());
}

scripted_server::~scripted_server() {
    const std::lock_guard lock{state_->mutex};
    const std::string found = state_->expected.problems();
    if (!found.empty() && found != state_->seen_problems) {
        std::cerr << "a scripted server ends with problems that verify() has not reported\n" << found;
    }
}

std::string scripted_server::url(std::string_view options) const {
    return with_url_options("valkey://" + address().text(), options);
}

endpoint scripted_server::address() const {
    return {state_->sockets.host(), state_->sockets.port()};
}

void scripted_server::expect(command_pattern which, reply with, int times) {
    const std::lock_guard lock{state_->mutex};
    state_->expected.expect(std::move(which), std::move(with), times);
}

void scripted_server::allow(command_pattern which, reply with) {
    const std::lock_guard lock{state_->mutex};
    state_->expected.allow(std::move(which), std::move(with));
}

std::vector<command_words> scripted_server::received() const {
    const std::lock_guard lock{state_->mutex};
    return state_->expected.received();
}

std::string scripted_server::problems() const {
    const std::lock_guard lock{state_->mutex};
    return state_->seen_problems = state_->expected.problems();
}

void scripted_server::verify() const {
    if (const std::string found = problems(); !found.empty()) {
        throw std::runtime_error{"the scripted server did not get what it expected\n" + found};
    }
}

}  // namespace valkeyxx::testing
