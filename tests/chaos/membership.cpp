#include "chaos/membership.hpp"

#include <array>
#include <chrono>
#include <set>
#include <stdexcept>
#include <thread>

#include "chaos/surveyor.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

// A command for all shards or nodes may fail, but not for ever while all servers are well.
value first_success(face& way, const command<value>& one) {
    value reply;
    testing::poll_until(
        one.encoded().name() + " to succeed",
        [&] {
            reply = way.run({one}).front().value();
            return true;
        },
        std::chrono::seconds{30});
    return reply;
}

}  // namespace

membership::membership(cluster_under_test& cluster, load& users, const std::vector<face_kind>& kinds)
    : cluster_{cluster}, nodes_{cluster.nodes()}, counts_{users.counts()} {
    for (const auto kind : kinds) faces_.push_back(&users.private_face(kind));
}

std::vector<fault> membership::faults() {
    return {
        {"a shard is added and removed", [this] { add_and_remove_shard(); }, std::chrono::seconds{10}},
        {"a replica is added and removed", [this] { add_and_remove_replica(); }, std::chrono::seconds{6}},
    };
}

void membership::add_and_remove_shard() {
    learn_topology();
    std::set<std::size_t> tags;
    while (tags.size() < 2) tags.insert(cluster_.random().below(tag_count));
    auto& added = nodes_.add_shard();
    cluster_.while_slots_move([&] {
        // For a while, the new primary has keys but no slots.
        const auto first = key_slot(tag_text(*tags.begin()));
        nodes_.begin_migration(first, added);
        nodes_.migrate_keys(first, added);
        std::this_thread::sleep_for(oldest_topology);  // the length of this fault: clients may miss the node until then
        for (face* way : faces_) list_keys(*way);
        nodes_.migrate_keys(first, added);
        nodes_.finish_migration(first, added);
        nodes_.move_slot(key_slot(tag_text(*tags.rbegin())), added);
    });
    inspect_after("a shard was added");
    cluster_.while_slots_move([&] {
        for (const auto tag : tags) nodes_.move_slot(key_slot(tag_text(tag)), nodes_.primary(cluster_.any_shard()));
    });
    nodes_.remove_last_shard();
    inspect_after("a shard was removed");
}

void membership::add_and_remove_replica() {
    learn_topology();
    nodes_.add_replica(cluster_.any_shard());
    inspect_after("a replica was added");
    nodes_.remove_last_replica();
    inspect_after("a replica was removed");
}

// A client that has no topology yet would ask for one anyway.
void membership::learn_topology() {
    nodes_.wait();
    for (face* way : faces_) first_success(*way, raw("PING"));
}

// Only the first command meets the outdated topology, so any of them may be the first.
void membership::inspect_after(const std::string& change) {
    constexpr std::array checks{&membership::list_keys, &membership::load_function, &membership::configure};
    std::this_thread::sleep_for(oldest_topology);  // until then, a client may rightly know nothing of the change
    try {
        for (face* way : faces_) {
            const auto first = cluster_.random().below(checks.size());
            for (std::size_t i = 0; i < checks.size(); ++i) (this->*checks.at((first + i) % checks.size()))(*way);
            counts_.add("KEYS, FUNCTION LOAD and CONFIG SET reached all members after " + change);
        }
    } catch (const std::exception& e) {
        throw std::runtime_error("after " + change + ": " + e.what());
    }
}

void membership::list_keys(face& way) {
    check_landmarks(first_success(way, list_landmarks()));
}

// Each library has a name of its own: an attempt that has failed may arrive late, and must not undo a later one.
void membership::load_function(face& way) {
    const auto name = "mark" + std::to_string(++last_mark_);
    const auto code = "#!lua name=" + name + "\nredis.register_function('" + name + "', function() return 1 end)";
    first_success(way, raw("FUNCTION", "LOAD", "REPLACE", code));
    for (int shard = 0; shard < nodes_.shards(); ++shard) {
        auto& primary = nodes_.primary(shard);
        if (primary.admin()({"FUNCTION", "LIST", "LIBRARYNAME", name}).empty()) {
            throw std::runtime_error("FUNCTION LOAD has succeeded and left out the primary " + primary.address());
        }
    }
}

// On a busy machine a replica counts as failed now and then, and a client may leave it out. That does not happen three
// times in a row.
void membership::configure(face& way) {
    constexpr const char* setting = "slowlog-max-len";
    for (int attempt = 1;; ++attempt) {
        const auto mark = std::to_string(++last_mark_);
        first_success(way, raw("CONFIG", "SET", setting, mark));
        std::string missed;
        for (int i = 0; i < nodes_.size(); ++i) {
            auto& node = nodes_.node(i);
            if (node.admin().call({"CONFIG", "GET", setting}).items.at(1).text != mark) missed += " " + node.address();
        }
        if (missed.empty()) return;
        if (attempt == 3) throw std::runtime_error("CONFIG SET has succeeded and left out" + missed);
        counts_.add("CONFIG SET, tried again since it left out a node");
        nodes_.wait();
        std::this_thread::sleep_for(oldest_topology);
    }
}

}  // namespace valkeyxx::chaos
