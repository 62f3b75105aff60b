// Adds the events of a client to the fingerprint.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "fingerprint.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::simulation {

class hashing_observer final : public observer {
  public:
    explicit hashing_observer(fingerprint& into, bool commands = false, bool starts = false)
        : into_{into}, commands_{commands}, starts_{starts} {}

    [[nodiscard]] bool wants_commands() const override { return commands_; }
    [[nodiscard]] bool wants_starts() const override { return starts_; }

    void connected(const endpoint& node, int protocol) override { add("connected", &node, nullptr, protocol); }
    void disconnected(const endpoint& node, const error& why) override { add("disconnected", &node, &why); }
    void closed(const endpoint& node) override { add("closed", &node); }
    void suspected(const endpoint& node) override { add("suspected", &node); }
    void recovered(const endpoint& node) override { add("recovered", &node); }
    void redirected(redirect_kind kind, std::uint16_t slot, const endpoint& /*from*/, const endpoint& to) override {
        add(kind == redirect_kind::ask ? "ask" : "moved", &to, nullptr, slot);
    }
    void retried(std::string_view command, std::string_view reason) override {
        add(command);
        add(reason);
    }
    void* command_started(const started_command& what) override {
        add(what.name);
        return this;
    }
    void command_sent(const sent_command& what) override { add("sent", what.peer); }
    void command_repeated(const repeated_command& what) override { add("repeated", what.from, what.why); }
    void command_ended(const ended_command& what) override { add(what.name, what.node, what.why, what.sends); }
    void refresh_started() override { add("refresh"); }
    void topology_changed(const shard_map& /*now*/) override { add("topology"); }
    void refresh_failed(const endpoint& node, const error& why) override { add("no topology", &node, &why); }
    void writes_confirmed(const endpoint& node, std::size_t writes, std::chrono::nanoseconds /*took*/) override {
        add("confirmed", &node, nullptr, static_cast<int>(writes));
    }
    void happened(const client_event& what) override { add(what.name, what.node, what.why); }

  private:
    void add(std::string_view name, const endpoint* node = nullptr, const error* why = nullptr, int number = 0) {
        std::string text{name};
        if (node != nullptr) text += node->text();
        if (why != nullptr) text += why->message();
        into_.add(fingerprint::event::observer, static_cast<std::uint64_t>(number), text);
    }

    fingerprint& into_;
    bool commands_;
    bool starts_;
};

}  // namespace valkeyxx::simulation
