// Chat rooms over shard channels. Each room keeps its last messages, from which members read what they have missed.
//
//   chat valkey://127.0.0.1:7000
//
// If a primary dies, members continue at its replica, which can lack the last messages. next() then reports a gap.
#include <chrono>
#include <deque>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/streams.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/subscriber.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;
namespace cmd = vk::commands;

namespace {

/// A member of a room. One thread can call next() while others call post().
class chat_room {
  public:
    chat_room(vk::cluster& cluster, const std::string& name) : cluster_{cluster}, channel_{"chat:{" + name + "}"} {
        feed_.ssubscribe(channel_);
        feed_.ready().value();
        read_log();
    }

    /// Returns the message's ID. After an error with `may_have_run()`, posting it again may show it twice.
    vk::result<std::string> post(const std::string& text) {
        static const vk::script log_and_publish{
            "local id = redis.call('XADD', KEYS[1], 'MAXLEN', '~', 10000, '*', 'text', ARGV[1])\n"
            "redis.call('SPUBLISH', KEYS[2], id .. ' ' .. ARGV[1])\n"
            "return id"};
        return cluster_.try_execute(log_and_publish.call<std::string>({log_, channel_}, {text}));
    }

    /// Waits for the next message; first come those that the room has kept. nullopt: the connection was interrupted,
    /// and messages may be missing here.
    std::optional<std::string> next() {
        for (;;) {
            if (!unread_.empty()) {
                const cmd::stream_entry entry = std::move(unread_.front());
                unread_.pop_front();
                last_ = entry.id;
                return entry.fields.front().second;
            }
            if (interrupted_) {
                read_log();
                interrupted_ = false;
                return std::nullopt;
            }
            const vk::message m = feed_.next();
            interrupted_ = m.what == vk::message_kind::gap;
            const std::string id = m.payload.substr(0, m.payload.find(' '));
            if (!m.is_message() || from_log_.erase(id) != 0) continue;  // the log had it, too
            last_ = id;
            return m.payload.substr(id.size() + 1);
        }
    }

  private:
    void read_log() {
        from_log_.clear();
        // With the server's defaults, a failover takes more than 15 s.
        for (cmd::stream_entry& entry : cluster_.execute(cmd::xrange(log_, "(" + last_).within(30s))) {
            from_log_.insert(entry.id);
            unread_.push_back(std::move(entry));
        }
    }

    vk::cluster& cluster_;
    std::string channel_;
    std::string log_ = channel_ + ":log";  // in the slot of the channel, so that a script can use both
    // By default, a member that is far behind would lose messages, and may get their gap only after later ones.
    vk::subscriber feed_ = cluster_.subscriber({.when_full = vk::overflow::wait});
    bool interrupted_ = false;
    std::string last_ = "0-0";  // the ID of the last message that next() has returned
    std::deque<cmd::stream_entry> unread_;
    std::set<std::string> from_log_;  // IDs of messages that may also come from the channel
};

void talk(vk::cluster cluster) {
    constexpr int count = 5000;
    cluster.execute("DEL", "chat:{lobby}:log");  // of an earlier run
    chat_room room{cluster, "lobby"};
    auto talking = std::async(std::launch::async, [&] {
        for (int i = 1; i <= count; ++i) {
            while (!room.post(std::to_string(i))) std::cerr << "message " << i << " is posted again\n";
        }
    });
    std::set<std::string> received;
    int gaps = 0;
    while (!received.contains(std::to_string(count))) {
        const std::optional<std::string> text = room.next();
        if (text) received.insert(*text);
        if (!text) ++gaps;
    }
    talking.get();
    std::cout << received.size() << " of " << count << " messages received, " << gaps << " gaps\n";
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: chat URL\n";
        return 2;
    }
    try {
        talk(vk::cluster{argv[1]});
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
