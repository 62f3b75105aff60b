// A repository that stores, caches and updates a structure of eight fields.
//
//   repository valkey://127.0.0.1:7000
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/structures.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace {

struct user {
    std::string name;
    std::optional<std::string> city = {};
    bool verified = false;
    std::int64_t points = 0;
    std::vector<std::uint8_t> avatar = {};
    std::chrono::seconds timeout = 30min;
    std::chrono::system_clock::time_point joined = std::chrono::system_clock::now();
    std::int64_t version = 0;
};
BOOST_DESCRIBE_STRUCT(user, (), (name, city, verified, points, avatar, timeout, joined, version))

class user_repository {
  public:
    explicit user_repository(vk::client& client) : client_{client} {}

    std::optional<user> find(int id) { return client_.execute(vk::read_hash<user>(key(id)).cached(1min)); }

    // False: somebody else has created or changed the user meanwhile.
    bool store(int id, const user& u) {
        const auto stored = client_.try_execute(vk::update_hash<&user::version>(key(id), u).exactly_once());
        if (!stored && stored.error() != vk::errc::transaction_conflict) throw vk::exception{stored.error()};
        return stored.has_value();
    }

    // False: there is no such user.
    bool update(int id, const std::function<void(user&)>& change) {
        while (auto found = find(id)) {
            change(*found);
            if (store(id, *found)) return true;
        }
        return false;
    }

  private:
    static std::string key(int id) { return "shop:user:" + std::to_string(id); }
    vk::client& client_;
};

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: repository URL\n";
        return 2;
    }
    try {
        vk::config settings = vk::parse_url(argv[1]).value();
        settings.cache.enabled = true;
        vk::cluster cluster{settings};
        cluster.execute(cmd::del("shop:user:1"));

        user_repository users{cluster};
        users.store(1, {.name = "Ada"});
        if (!users.store(1, {.name = "Grace"})) std::cout << "user 1 exists\n";
        users.update(1, [](user& u) { u.points += 10; });
        if (const auto u = users.find(1))
            std::cout << u->name << ", " << u->points << " points, version " << u->version << '\n';
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
