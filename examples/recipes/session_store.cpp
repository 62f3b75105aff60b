// Login sessions that all servers of a web site share. A session ends 30 minutes after its last use.
//
//   session_store valkey://127.0.0.1:7000
//
// If a primary dies, the changes of the last moments before can be lost, and a few users have to log in again. Logouts
// are not lost.
#include <algorithm>
#include <chrono>
#include <exception>
#include <iostream>
#include <optional>
#include <random>
#include <string>
#include <unordered_map>
#include <utility>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/server.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/transaction.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;
namespace cmd = vk::commands;

namespace {

class session_store {
  public:
    using fields = std::unordered_map<std::string, std::string>;

    explicit session_store(vk::config settings) : cluster_{repeating(std::move(settings))} {}

    /// Returns the ID of the new session, for the user's cookie.
    std::string begin(const std::string& user) {
        std::random_device random;  // IDs must not be predictable
        std::string id;
        while (id.size() < 32) id += "0123456789abcdef"[random() % 16];
        vk::transaction t;
        t.add(cmd::hset(key(id), "user", user));
        t.add(cmd::expire(key(id), lifetime));
        cluster_.execute(t).throw_first_error();
        return id;
    }

    /// Returns the fields of a session and prolongs it; nullopt if it has ended.
    std::optional<fields> find(const std::string& id) {
        vk::transaction t;
        const auto all = t.add(cmd::hgetall(key(id)));
        t.add(cmd::expire(key(id), lifetime));
        fields found = cluster_.execute(t)[all].value();
        if (!found.contains("user")) return std::nullopt;
        return found;
    }

    /// Returns false if the session has ended. A plain HSET would create it again, without a time to live.
    bool change(const std::string& id, const std::string& field, const std::string& value) {
        static const vk::script change_open{
            "if redis.call('HEXISTS', KEYS[1], 'user') == 0 then return 0 end\n"
            "redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])\n"
            "return 1"};
        return cluster_.execute(change_open.call<bool>({key(id)}, {field, value}));
    }

    /// Returns true when a replica has the logout as well. If false, call it again: a failover could undo the logout.
    bool end(const std::string& id) {
        vk::transaction t;
        t.add(cmd::del(key(id)));
        t.add(cmd::hset(key(id), "ended", "yes"));  // so that there is a write to confirm, also the second time
        t.add(cmd::expire(key(id), lifetime));
        t.confirmed_by(1);
        return cluster_.try_execute(t).has_value();
    }

  private:
    static constexpr auto lifetime = 30min;

    // Every operation above can run twice without harm, so the client may repeat it if its reply is lost.
    static vk::config repeating(vk::config settings) {
        settings.repeat = vk::repeat_policy::at_least_once;
        return settings;
    }
    static std::string key(const std::string& id) { return "session:" + id; }

    vk::cluster cluster_;
};

void log_in_and_out(session_store& store) {
    int kept = 0;
    int undone = 0;
    std::unordered_map<std::string, bool> sessions;  // whether the user has logged out
    for (int user = 0; user < 1000; ++user) {
        const std::string id = store.begin("user " + std::to_string(user));
        store.change(id, "cart", "a hat");
        const bool leaves = user % 2 == 0;
        while (leaves && !store.end(id)) std::cerr << "no replica has confirmed a logout yet\n";
        sessions[id] = leaves;
    }
    for (const auto& [id, left] : sessions) (left ? undone : kept) += store.find(id) ? 1 : 0;
    std::cout << kept << " of 500 users are logged in, " << undone << " of 500 logouts were undone\n";
}

// Without a replica, no write is ever confirmed.
bool has_replicas(const vk::config& settings) {
    const auto primaries = vk::cluster{settings}.execute_each(cmd::info("replication"), vk::on_all_primaries());
    return std::ranges::none_of(primaries, [](const auto& primary) {
        return primary.reply.value().find("connected_slaves:0") != std::string::npos;
    });
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: session_store URL\n";
        return 2;
    }
    try {
        const vk::config settings = vk::parse_url(argv[1]).value();
        if (!has_replicas(settings)) {
            std::cerr << "each shard needs a replica; the cluster of `valkeyxx playground` has them\n";
            return 1;
        }
        session_store store{settings};
        log_in_and_out(store);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
