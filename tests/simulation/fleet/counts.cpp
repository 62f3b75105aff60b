#include "fleet/counts.hpp"

#include <chrono>

#include "servers/server.hpp"
#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::fleet {
namespace {

// With default options. Whatever else a client sends counts as its own command.
bool is_handshake(const std::vector<std::string_view>& words) {
    if (words[0] == "CLIENT") return words.size() > 1 && words[1] == "SETINFO";
    if (words[0] == "INFO") return words.size() > 1 && words[1] == "SERVER";
    return words[0] == "HELLO" || words[0] == "READONLY";
}

}  // namespace

counter::counter(world& w, std::size_t seconds) : world_{w}, table_(seconds, std::vector<count>(w.nodes.size())) {
    w.net.on_dial = [this](const listener& to) { add(static_cast<const node&>(to).index(), &count::connects); };
    w.on_answer = [this](const call& c, std::string_view reply) { answered(c.n.index(), c.words, reply); };
}

counter::~counter() {
    world_.net.on_dial = nullptr;
    world_.on_answer = nullptr;
}

void counter::succeeded(command_number n) {
    add(run_by_.at(n), &count::useful);
}

void counter::answered(int by, const std::vector<std::string_view>& words, std::string_view reply) {
    const command_number n = number_in(words.back());
    if (n == 0) {
        if (!is_handshake(words)) add(by, &count::own);
    } else if (reply.starts_with('-')) {
        add(by, &count::refused);
    } else {
        if (n >= run_by_.size()) run_by_.resize(n + 1, nobody);
        run_by_[n] = by;
    }
}

void counter::add(int node, std::uint32_t count::*what) {
    const auto second = static_cast<std::size_t>(scheduler::elapsed() / std::chrono::seconds{1});
    if (second < table_.size()) ++(table_[second].at(static_cast<std::size_t>(node)).*what);
}

}  // namespace valkeyxx::simulation::fleet
