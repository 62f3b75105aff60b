// A sentinel that announces one failover after the other, none of which there was.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_flood_test {
namespace {

using namespace std::chrono_literals;

fake_server::handler server_called(const std::string& name) {
    return [name](const auto& r) -> answer {
        if (is_command(r, "ROLE")) return resp::array({resp::bulk("master"), resp::integer(0), resp::array({})});
        if (is_command(r, "GET")) return resp::bulk(name);
        return answer_greeting(r).value_or(resp::status("OK"));
    };
}

class fake_service {
  public:
    int port() const { return sentinel_.port(); }
    void name_second() { named_ = second_.port(); }
    void announce(int port) {
        sentinel_.broadcast(resp::push({resp::bulk("message"), resp::bulk("+switch-master"),
                                        resp::bulk("it 127.0.0.1 1 127.0.0.1 " + std::to_string(port))}));
    }
    void announce_second() { announce(second_.port()); }
    int questions() {
        int found = 0;
        for (const auto& r : sentinel_.requests()) found += is_command(r, "SENTINEL") && r[1] == "MYID" ? 1 : 0;
        return found;
    }

  private:
    answer respond(const fake_server::request& r) {
        if (is_command(r, "SUBSCRIBE")) return answer{std::string{}};
        if (!is_command(r, "SENTINEL")) return answer_greeting(r, "sentinel").value_or("-ERR unknown command\r\n");
        if (r[1] == "MYID") return resp::bulk(std::string(40, '5'));
        if (r[1] == "REPLICAS" || r[1] == "SENTINELS") return resp::array({});
        const std::string port = std::to_string(named_);
        if (r[1] == "GET-MASTER-ADDR-BY-NAME") return resp::array({resp::bulk("127.0.0.1"), resp::bulk(port)});
        return resp::array({resp::bulk("name"), resp::bulk("it"), resp::bulk("ip"), resp::bulk("127.0.0.1"),
                            resp::bulk("port"), resp::bulk(port), resp::bulk("flags"), resp::bulk("master"),
                            resp::bulk("config-epoch"), resp::bulk(named_ == first_.port() ? "1" : "2")});
    }

    fake_server first_{server_called("first")};
    fake_server second_{server_called("second")};
    std::atomic<int> named_{first_.port()};
    fake_server sentinel_{fake_server::handler{[this](const auto& r) { return respond(r); }}};
};

TEST(sentinel_flood, of_announcements_costs_a_few_questions_a_second_and_its_last_one_counts) {
    fake_service service;
    client reader{"valkey+sentinel://127.0.0.1:" + std::to_string(service.port()) + "/it"};
    EXPECT_EQ(reader.execute(commands::get("k")), "first");
    const int before = service.questions();
    const stopwatch flood;
    int port = 1;
    int reads = 0;
    while (flood.elapsed() < 2s || reads < 100) {
        service.announce(port++ % 1000 + 1);
        EXPECT_EQ(reader.execute(commands::get("k")), "first");
        ++reads;
    }
    const auto seconds = std::chrono::duration<double>(flood.elapsed()).count();
    EXPECT_LE(service.questions() - before, 25 + seconds * 5);
    EXPECT_LT(seconds, 20) << "reads need not wait for the answers";
    service.name_second();
    service.announce_second();
    poll_until("the new primary to be followed", [&] { return reader.execute(commands::get("k")) == "second"; });
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_flood_test
