#include "testing/proxy/reply_losses.hpp"

#include <algorithm>
#include <utility>

#include "testing/protocol/command_key.hpp"
#include "testing/protocol/conversation.hpp"
#include "testing/protocol/words.hpp"

namespace valkeyxx::testing {

class reply_losses::filter final : public link_filter {
  public:
    filter(reply_losses& losses, std::uint16_t proxy_port) : losses_{losses}, proxy_port_{proxy_port} {}

    output from_client(std::string_view bytes) override {
        if (last_ != outcome::passes) return {};
        conversation_.requested(bytes);
        return link_filter::from_client(bytes);
    }

    output from_server(std::string_view bytes) override {
        std::string passed = conversation_.replied(bytes, [this](std::vector<command_words> requests) {
            last_ = losses_.decide(std::move(requests), proxy_port_);
            return last_ == outcome::passes;
        });
        return {.to_client = std::move(passed), .then_close = last_ == outcome::closes};
    }

    [[nodiscard]] peer_kind peer() const override { return conversation_.peer(); }

  private:
    reply_losses& losses_;
    std::uint16_t proxy_port_;
    conversation conversation_;
    outcome last_ = outcome::passes;
};

link_filters reply_losses::filters() {
    return [this](std::uint16_t proxy_port) { return std::make_unique<filter>(*this, proxy_port); };
}

void reply_losses::add(command_pattern of, consequence then) {
    const std::lock_guard lock{mutex_};
    waiting_.push_back({std::move(of), std::move(then)});
}

std::vector<std::string> reply_losses::cancel() {
    const std::lock_guard lock{mutex_};
    std::vector<std::string> missed;
    missed.reserve(waiting_.size());
    for (const loss& one : waiting_)
        missed.push_back((one.then ? "kill_before_reply(" : "lose_next_reply(") + one.of.text() + ')');
    waiting_.clear();
    return missed;
}

int reply_losses::count() const {
    const std::lock_guard lock{mutex_};
    return count_;
}

std::uint64_t reply_losses::commands() const {
    const std::lock_guard lock{mutex_};
    return commands_;
}

void reply_losses::reset_counts() {
    const std::lock_guard lock{mutex_};
    count_ = 0;
    commands_ = 0;
    records_keys_ = false;
    keys_.clear();
}

std::vector<std::string> reply_losses::take_keys() {
    const std::lock_guard lock{mutex_};
    records_keys_ = true;
    std::vector<std::string> used;
    used.reserve(keys_.size());
    for (auto& [slot, key] : keys_) used.push_back(std::move(key));
    keys_.clear();
    return used;
}

void reply_losses::note_command(const command_words& words) {
    ++commands_;
    if (!records_keys_) return;
    if (const auto key = routing_key_of(words)) keys_.try_emplace(key_slot(*key), *key);
}

reply_losses::outcome reply_losses::decide(std::vector<command_words> requests, std::uint16_t proxy_port) {
    const std::lock_guard lock{mutex_};
    auto found = waiting_.end();  // the first one that matches any of the commands
    for (command_words& request : requests) {
        const unwrapped_request inside = unwrapper_.unwrap(std::move(request));
        for (const command_words& words : inside.commands) {
            if (!is_upkeep(words) && !frames_transaction(words)) note_command(words);
            found = std::find_if(waiting_.begin(), found, [&](const loss& one) { return one.of.matches(words); });
        }
    }
    if (found == waiting_.end()) return outcome::passes;
    const consequence then = std::move(found->then);
    waiting_.erase(found);
    ++count_;
    if (!then) return outcome::closes;
    then(proxy_port);
    return outcome::stays_silent;
}

}  // namespace valkeyxx::testing
