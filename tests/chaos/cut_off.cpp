#include "chaos/cut_off.hpp"

#include <chrono>
#include <filesystem>
#include <future>
#include <map>
#include <stdexcept>
#include <thread>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;

void restart_as_empty_primary(testing::valkey_server& server) {
    std::filesystem::remove_all(server.folder() + "/appendonlydir");
    std::filesystem::remove(server.folder() + "/dump.rdb");
    server.restart();
    // A server that began as a replica starts as one again, and may have copied the data by now.
    testing::poll_until("the old primary to be an empty primary", [&] {
        auto admin = server.admin();
        admin({"REPLICAOF", "NO", "ONE"});
        return admin({"FLUSHALL"}) == "OK";
    });
}

}  // namespace

cut_off::cut_off(service_under_test& service, tally& counts)
    : service_{service}, servers_{service.servers()}, counts_{counts} {
    std::map<std::uint16_t, std::uint16_t> ports;
    for (int i = 0; i < servers_.servers(); ++i) {
        const auto port = servers_.server(i).port();
        ports[port] = proxies_.emplace_back(port).port();
    }
    config settings = service.settings();
    settings.connect_timeout = testing::stretched(1s);
    // A client that no sentinel answers in time rightly goes on with the primary that it knows.
    settings.sentinel_connect_timeout = settings.sentinel_command_timeout = testing::stretched(10s);
    settings.address_remap = [ports](endpoint named) {
        if (const auto found = ports.find(named.port); found != ports.end()) named.port = found->second;
        return named;
    };
    for (const bool listens : {true, false}) {
        settings.sentinel_events = listens;
        const std::string news = listens ? "-with-events" : "-without-events";
        witnesses_.push_back({"idle" + news, true, make_face(face_kind::waiting_client, settings)});
        witnesses_.push_back({"waiting" + news, false, make_face(face_kind::waiting_client, settings)});
        witnesses_.push_back({"async" + news, false, make_face(face_kind::async_client, settings)});
    }
}

std::vector<fault> cut_off::faults() {
    return {{"service: clients are cut off from the new primary, and the old one returns empty",
             [this] { service_.replace([this] { happen(); }); }, 5s}};
}

void cut_off::happen() {
    ++times_;
    auto& old = servers_.primary();
    auto& next = servers_.replica();
    for (const auto& each : witnesses_) {
        testing::poll_until(
            "the client " + each.name + " to write",
            [&] {
                each.way->run({raw("SET", key_of(each, "before"), "1")}).front().value();
                return old.admin()({"EXISTS", key_of(each, "before")}) == "1";
            },
            30s);
    }
    const bool is_silent = service_.random().below(2) == 0;
    proxy_of(next).set([is_silent](testing::toxics& t) { (is_silent ? t.blackhole_up : t.refuse) = true; });
    proxy_of(next).reset_all();
    old.kill9();
    servers_.wait_replaced(old);
    let_clients_hear();
    restart_as_empty_primary(old);
    probe(old);
    await_new_primary(next);
}

// For more than the second after which a client asks by itself. In steps, since this program may be stopped meanwhile.
void cut_off::let_clients_hear() {
    for (int step = 0; step < 8; ++step) {
        for (const auto& each : witnesses_) {
            if (!each.is_idle) each.way->run({raw("GET", key_of(each, "before")).within(25ms)});  // nobody can answer
        }
        std::this_thread::sleep_for(100ms);
    }
}

// Any reply comes from the old primary, since nothing reaches the new one.
void cut_off::probe(const testing::valkey_server& old) {
    std::vector<std::future<std::string>> answered;
    answered.reserve(witnesses_.size());
    for (const auto& each : witnesses_) {
        answered.push_back(std::async(std::launch::async, [this, &each, first = service_.random().below(2)] {
            for (auto i = first; i < first + 3; ++i) {
                const auto one =
                    i % 2 == 0 ? raw("SET", key_of(each, "probe"), "1") : raw("GET", key_of(each, "before"));
                if (each.way->run({one.within(250ms)}).front())
                    return " " + one.encoded().name() + " of " + each.name + ";";
            }
            return std::string{};
        }));
    }
    std::string wrong;
    for (auto& each : answered) wrong += each.get();
    if (!wrong.empty()) throw std::runtime_error("the replaced primary has answered" + wrong + " no sentinel names it");
    auto admin = old.admin();
    for (const auto& each : witnesses_) {
        // An error, if it has become a replica and is loading.
        if (admin.call({"EXISTS", key_of(each, "probe")}).text == "1") {
            throw std::runtime_error("the replaced primary has run a write of the client " + each.name);
        }
    }
    if (old.role() == "primary") counts_.add("cut off, clients that left an empty primary alone", witnesses_.size());
}

void cut_off::await_new_primary(const testing::valkey_server& next) {
    std::vector<std::future<result<value>>> writes;
    writes.reserve(witnesses_.size());
    for (const auto& each : witnesses_) {
        writes.push_back(std::async(std::launch::async, [this, &each] {
            return each.way->run({raw("SET", key_of(each, "after"), "1").within(testing::stretched(30s))}).front();
        }));
    }
    std::this_thread::sleep_for(300ms);  // the fault goes on while they wait
    proxy_of(next).clear();
    for (std::size_t i = 0; i < writes.size(); ++i) {
        const auto whose = "a write of the client " + witnesses_[i].name;
        if (const auto done = writes[i].get(); !done) {
            throw std::runtime_error(whose + " has not waited for the new primary: " + done.error().message());
        }
        if (next.admin()({"EXISTS", key_of(witnesses_[i], "after")}) != "1") {
            throw std::runtime_error(whose + " was acknowledged, and the new primary does not have it");
        }
        counts_.add("cut off, writes that waited for the new primary");
    }
}

testing::fault_proxy& cut_off::proxy_of(const testing::valkey_server& server) {
    std::size_t index = 0;
    while (&servers_.server(static_cast<int>(index)) != &server) ++index;
    return proxies_.at(index);
}

std::string cut_off::key_of(const witness& one, const char* purpose) const {
    return one.name + ":" + purpose + ":" + std::to_string(times_);
}

}  // namespace valkeyxx::chaos
