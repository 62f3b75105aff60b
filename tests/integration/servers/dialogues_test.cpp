// Real servers answer as the dialogues of tests/dialogues say, which the simulated servers must follow, too.
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "dialogues/interpreter.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/system/native.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::dialogues_test {
namespace {

using namespace std::chrono_literals;
using dialogues::dialogue;

constexpr auto never_suspected = 60s;  // no node is replaced because the machine is busy

class socket_connection final : public dialogues::connection {
  public:
    explicit socket_connection(const valkey_server& to) : socket_{start_connect(to.host(), to.port())} {
        poll_until("a connection", [this] {
            pollfd entry{.fd = socket_.get(), .events = POLLOUT, .revents = 0};
            return ::poll(&entry, 1, 0) == 1;
        });
    }

    // Commands are far shorter than the socket's buffer.
    void send(std::string_view bytes) override {
        if (native::send_bytes(socket_.get(), bytes) != std::ssize(bytes)) {
            throw std::system_error{errno, std::generic_category(), "sending"};
        }
    }

    bool receive(std::string& bytes) override {
        std::array<char, 4096> buffer{};
        while (true) {
            const auto count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
            if (count == 0 || (count < 0 && errno == ECONNRESET)) return false;
            if (count < 0 && (errno == EAGAIN || errno == EINTR)) return true;
            if (count < 0) throw std::system_error{errno, std::generic_category(), "reading"};
            bytes.append(buffer.data(), static_cast<std::size_t>(count));
        }
    }

  private:
    unique_fd socket_;
};

// What the three kinds of deployment have in common. One serves many dialogues.
class real_servers : public dialogues::servers {
  public:
    /// Before each dialogue.
    void prepare() {
        name_nodes();
        // Each dialogue has keys of its own, since a server also tracks keys that do not exist.
        do {
            tag_ = "{" + std::to_string(++tags_) + "}";
        } while (!serves(slot()));
        await_replica();
    }

    /// False after a change that is not undone.
    [[nodiscard]] bool reusable() const noexcept { return reusable_; }

    std::map<std::string, std::string> placeholders() override {
        std::map<std::string, std::string> all{{"key", "first" + tag_},
                                               {"key2", "second" + tag_},
                                               {"tag", tag_},
                                               {"slot", std::to_string(slot())},
                                               {"service", sentinel_options{}.name},
                                               {"append", "APPEND"},
                                               {"module_write", "sample.add"},
                                               {"module_movable", "sample.movable"}};
        for (const auto& [name, server] : nodes_) {
            all[name + "_host"] = server->host();
            all[name + "_port"] = std::to_string(server->port());
            all[name] = server->address();
        }
        return all;
    }

    std::unique_ptr<dialogues::connection> connect(const std::string& name) override {
        return std::make_unique<socket_connection>(node(name));
    }

    bool wait_until(const std::function<bool()>& done) override {
        std::exception_ptr failure;  // poll_until() would try again
        const auto ended = [&] {
            try {
                return done();
            } catch (const std::exception&) {
                failure = std::current_exception();
                return true;
            }
        };
        try {
            poll_until("a step of a dialogue", ended, 30s);
        } catch (const std::runtime_error&) {
            return false;
        }
        if (failure) std::rethrow_exception(failure);
        return true;
    }

    void stall_replica(bool stalled) override { (stalled ? stall_replication : resume_replication)(node("replica")); }
    void move_slot() override { throw std::runtime_error{"only a cluster has slots"}; }
    void remove_primary() override { throw std::runtime_error{"only a cluster removes nodes"}; }
    void stop_primary() override { throw std::runtime_error{"only sentinels watch a stopped node"}; }

  protected:
    virtual void name_nodes() = 0;
    virtual bool serves(std::uint16_t /*slot*/) { return true; }

    [[nodiscard]] std::uint16_t slot() const { return key_slot(tag_); }
    valkey_server& node(const std::string& name) { return *nodes_.at(name); }

    // Until the replica has all data, and acknowledges writes.
    void await_replica() {
        poll_until("the replica to acknowledge a write", [this] {
            auto primary = node("primary").admin();
            primary({"SET", "probe" + tag_, "1"});
            primary({"DEL", "probe" + tag_});
            return primary({"WAIT", "1", "100"}) == "1";
        });
    }

    std::map<std::string, valkey_server*> nodes_;
    bool reusable_ = true;

  private:
    std::string tag_;
    int tags_ = 0;
};

class real_pair final : public real_servers {
  public:
    real_pair() {
        for (auto& each : servers_) each.wait();
        follow(servers_[1], servers_[0]);
    }

    void fail_over() override {
        await_replica();
        node("replica").admin()({"REPLICAOF", "NO", "ONE"});
        follow(node("primary"), node("replica"));
    }

  private:
    // WAITAOF needs the file.
    static server_options options() {
        return {.extra = {"--appendonly", "yes", "--appendfsync", "always", "--loadmodule", VALKEYXX_SAMPLE_MODULE}};
    }

    static void follow(const valkey_server& replica, const valkey_server& primary) {
        replica.admin()({"REPLICAOF", primary.host(), std::to_string(primary.port())});
        poll_until("the replica to be linked", [&] { return replica.replication().is_linked; });
    }

    void name_nodes() override {
        const std::size_t primary = servers_[0].role() == "primary" ? 0 : 1;
        nodes_ = {{"primary", &servers_.at(primary)}, {"replica", &servers_.at(1 - primary)}};
    }

    std::array<valkey_server, 2> servers_{valkey_server{options()}, valkey_server{options()}};
};

class real_cluster final : public real_servers {
  public:
    real_cluster() { cluster_.wait(); }

    void fail_over() override {
        // Writes may be paused, so it writes only if the stream is still empty.
        const auto written = node("primary").replication().offset;
        if (written == 0) await_replica();
        poll_until("the replica to have all writes", [&] { return node("replica").replication().offset >= written; });
        cluster_.failover(0, failover_mode::takeover);  // a second election about one primary would be refused
        poll_until("the former primary to be linked", [this] { return node("primary").replication().is_linked; });
    }

    void move_slot() override { cluster_.move_slot(slot(), node("other")); }

    // As `valkey-cli --cluster del-node` does it.
    void remove_primary() override {
        reusable_ = false;
        valkey_server& leaving = node("primary");
        for (int i = 0; i < cluster_.size(); ++i) {
            if (&cluster_.node(i) == &leaving) continue;
            const auto answer = cluster_.node(i).admin().call({"CLUSTER", "FORGET", cluster_.id_of(leaving)});
            // The change spreads by gossip.
            if (answer.is_error() && !answer.text.starts_with("ERR Unknown node")) throw admin_error{answer.text};
        }
        leaving.admin()({"CLUSTER", "RESET", "SOFT"});
    }

  private:
    void name_nodes() override {
        nodes_ = {
            {"primary", &cluster_.primary(0)}, {"replica", &cluster_.replica(0)}, {"other", &cluster_.primary(1)}};
    }
    bool serves(std::uint16_t slot) override { return &cluster_.node_serving(slot) == &node("primary"); }

    valkey_cluster cluster_{{.shards = 2, .node_timeout = never_suspected}};
};

class real_service final : public real_servers {
  public:
    real_service() {
        service_.wait();
        // A second attempt would have another epoch.
        service_.sentinel(0).admin()({"SENTINEL", "SET", service_.name(), "failover-timeout", "60000"});
    }

    void fail_over() override {
        reusable_ = false;
        await_replica();
        service_.failover();
    }

    // One sentinel is no quorum, so it starts no failover if it suspects a healthy server, too.
    void stop_primary() override {
        reusable_ = false;
        node("primary").pause();
        service_.sentinel(0).admin()({"SENTINEL", "SET", service_.name(), "down-after-milliseconds", "500"});
    }

  private:
    void name_nodes() override {
        nodes_ = {{"primary", &service_.primary()}, {"replica", &service_.replica()}};
        for (int i = 0; i < service_.sentinels(); ++i) {
            nodes_["sentinel" + std::to_string(i + 1)] = &service_.sentinel(i);
        }
    }

    sentinel_set service_{{.replicas = 1, .down_after = never_suspected}};
};

// Each starts when a dialogue needs it.
struct deployments {
    void wait() {}

    static std::unique_ptr<real_servers> start(dialogues::deployment kind) {
        if (kind == dialogues::deployment::single) return std::make_unique<real_pair>();
        if (kind == dialogues::deployment::cluster) return std::make_unique<real_cluster>();
        return std::make_unique<real_service>();
    }

    std::map<dialogues::deployment, std::unique_ptr<real_servers>> idle;
};
const auto* const registered = use_world<deployments>();

// Nullopt if this server must follow the dialogue.
std::optional<std::string> reason_to_skip(dialogues::versions wanted) {
    using dialogues::versions;
    const server_release release = release_of(server_binary());
    const bool is_older = release.number < version_number{.major = 7, .minor = 2};
    const bool is_valkey = !release.is_redis && release.number.major >= 8;
    if (wanted == versions::before_7_2 && !is_older) return "needs an older server";
    if (wanted == versions::since_7_2 && is_older) return "needs the rule of Redis 7.2 for WAIT";
    if (wanted == versions::any_valkey && !is_valkey) return "the simulated servers answer as Valkey does";
    if (wanted == versions::valkey_8_0_1 && release.text != "Valkey 8.0.1") {
        return "the simulated servers answer as Valkey 8.0.1 does";
    }
    return std::nullopt;
}

using real_dialogue = ::testing::TestWithParam<std::size_t>;

const std::vector<dialogue>& all_dialogues() {
    static const std::vector<dialogue> all = dialogues::read_dialogues();
    return all;
}

INSTANTIATE_TEST_SUITE_P(scripts, real_dialogue, ::testing::Range(std::size_t{0}, all_dialogues().size()),
                         [](const auto& each) { return all_dialogues()[each.param].name; });

TEST_P(real_dialogue, has_the_expected_replies) {
    const dialogue& script = all_dialogues()[GetParam()];
    if (const auto reason = reason_to_skip(script.servers)) GTEST_SKIP() << *reason;
    auto& idle = world<deployments>().idle[script.kind];
    auto used = idle ? std::move(idle) : deployments::start(script.kind);
    used->prepare();
    if (const auto failure = dialogues::first_failure(script, *used)) FAIL() << *failure;
    if (used->reusable()) idle = std::move(used);
}

}  // namespace
}  // namespace valkeyxx::testing::dialogues_test
