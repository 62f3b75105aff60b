#include "dialogue_run.hpp"

#include <array>
#include <chrono>
#include <iostream>
#include <stdexcept>

#include "dialogues/interpreter.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

plan plan_of_dialogue(const dialogues::dialogue& script) {
    plan p;
    p.seed = 1;
    p.single = script.kind != dialogues::deployment::cluster;
    p.shards = p.single ? 1 : 2;
    p.sentinels = script.kind == dialogues::deployment::sentinel ? 3 : 0;
    p.queues = 1;
    p.node_timeout = 5s;
    p.gossip = 10ms;
    p.near = 100us;
    p.far = 200us;
    p.waits_for_all = script.servers == dialogues::versions::before_7_2;
    return p;
}

class dialogue_link final : public dialogues::connection {
  public:
    explicit dialogue_link(std::shared_ptr<link> made) : link_{std::move(made)} {}
    ~dialogue_link() override { link_->close_by_client(); }

    void send(std::string_view bytes) override {
        if (link_->write(bytes).bytes != bytes.size()) throw std::runtime_error{"the connection takes no command"};
    }

    bool receive(std::string& bytes) override {
        std::array<char, 4096> buffer{};
        while (true) {
            const io::transfer done = link_->read(buffer);
            if (done.bytes == 0) return !done.failure;
            bytes.append(buffer.data(), done.bytes);
        }
    }

  private:
    std::shared_ptr<link> link_;
};

class dialogue_world final : public dialogues::servers {
  public:
    explicit dialogue_world(const dialogues::dialogue& script) : world_{plan_of_dialogue(script), trace::mode::off} {
        places_ = {{"primary", primary_.at}, {"replica", replica_.at}};
        if (!world_.settings.single) places_["other"] = other().at;
        for (const auto& each : world_.sentinels.all()) {
            places_["sentinel" + std::to_string(places_.size() - 1)] = each->at();
        }
        world_.nodes.start();
        world_.sentinels.start();
    }

    std::map<std::string, std::string> placeholders() override {
        const auto& keys = world_.keys.keys();
        std::map<std::string, std::string> all{{"key", key_.name},
                                               {"key2", keys[keys.size() - 2].name},
                                               {"tag", key_.tag},
                                               {"slot", std::to_string(key_.slot)},
                                               {"service", service_name},
                                               {"append", "SIM.APPEND"},
                                               {"module_write", "sim.append"},
                                               {"module_movable", "sim.movable"}};
        for (const auto& [name, at] : places_) {
            all[name + "_host"] = at.host();
            all[name + "_port"] = std::to_string(at.port);
            all[name] = at.text();
        }
        return all;
    }

    std::unique_ptr<dialogues::connection> connect(const std::string& name) override {
        std::shared_ptr<link> made;
        const auto attempt = std::make_shared<dialling>();
        attempt->done = [&made](std::error_code /*failure*/, const std::shared_ptr<link>& l) { made = l; };
        world_.net.dial(places_.at(name).on_network(), attempt);
        require(wait_until([&] { return !attempt->done; }) && made, "a connection");
        return std::make_unique<dialogue_link>(made);
    }

    bool wait_until(const std::function<bool()>& done) override {
        const time_point end = scheduler::now() + 30s;
        while (!done()) {
            if (!world_.time.step(end)) return false;
        }
        return true;
    }

    void fail_over() override {
        const bool by_sentinels = world_.settings.sentinels != 0;
        require(by_sentinels ? world_.sentinels.fail_over() : world_.nodes.promote(replica_, true), "a failover");
        settle();
    }

    void stall_replica(bool stalled) override {
        replica_.stream.stalled_until = stalled ? time_point::max() : time_point{};
    }

    void move_slot() override {
        require(world_.nodes.migrate(key_.chunk, other().index(), 1ms), "a migration");
        settle();
    }

    void remove_primary() override {
        world_.nodes.leave_out(primary_);
        primary_.reset = true;
    }

    void stop_primary() override { primary_.become(process::stopped); }

  private:
    static void require(bool done, const std::string& what) {
        if (!done) throw std::runtime_error{what + " has failed"};
    }

    node& other() { return world_.nodes.at(1 - primary_.index()); }

    // A former primary loads the data of the new one when it first looks at its stream.
    void settle() {
        const auto settled = [this] {
            const bool follows = primary_.is_primary() || primary_.source == primary_.primary;
            return follows && world_.nodes.settled() && world_.sentinels.agreed() && !world_.sentinels.has_leader();
        };
        require(wait_until(settled), "the wait for the nodes to agree");
    }

    world world_;
    const key& key_ = world_.keys.keys().back();  // the one before it has the same slot
    node& primary_ = world_.nodes.at(world_.nodes.owner(key_.chunk));
    node& replica_ = world_.nodes.at(primary_.index() + static_cast<int>(world_.nodes.shards()));
    std::map<std::string, place> places_;
};

}  // namespace

bool run_dialogues() {
    const auto all = dialogues::read_dialogues();
    std::size_t failed = 0;
    for (const dialogues::dialogue& script : all) {
        dialogue_world servers{script};
        if (const auto failure = dialogues::first_failure(script, servers)) {
            std::cout << *failure << '\n';
            ++failed;
        }
    }
    std::cout << all.size() << " dialogues, " << failed << " failed\n";
    return failed == 0;
}

}  // namespace valkeyxx::simulation
