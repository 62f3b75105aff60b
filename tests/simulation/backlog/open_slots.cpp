#include "backlog/open_slots.hpp"

#include <array>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "dice.hpp"
#include "routing/slot_tag.hpp"

#include <valkeyxx/client.hpp>
#include <valkeyxx/scan.hpp>

namespace valkeyxx::simulation::backlog {
namespace {

constexpr std::size_t slots_in_chunk = 16;
constexpr std::size_t keys_in_chunk = 8;
constexpr std::size_t keys_to_find_nodes = 16;  // the scan asks for them before it has a topology
// Of all replies. CLUSTER NODES has about 50 bytes for each open slot.
constexpr std::size_t bytes_without_slots = 50'000;
constexpr std::size_t bytes_for_slot = 1'000;

struct half_moved_slots {
    std::size_t distance = 1;  // from one open chunk to the next
    std::size_t targets = 1;
    std::int64_t count = 0;  // of the scan
    std::size_t parallel = 1;

    // Stores keys in the first chunks, and moves every second key of those that it opens.
    [[nodiscard]] std::set<std::string> prepare(world& w, std::size_t open_slots) const {
        std::set<std::string> names;
        for (std::size_t i = 0; i < open_slots / slots_in_chunk * distance; ++i) {
            const auto chunk = static_cast<chunk_index>(i);
            node& source = w.nodes.at(w.nodes.owner(chunk));
            node& target = w.nodes.at(1 + static_cast<int>(i / distance % targets));
            const bool is_open = i % distance == 0;
            for (std::size_t k = 0; k < keys_in_chunk; ++k) {
                const auto slot = static_cast<std::uint16_t>((i * slots_in_chunk) + (k / 2));
                const std::string& name = *names.insert("{" + routing::slot_tag(slot) + "}" + std::to_string(k)).first;
                (is_open && k % 2 == 0 ? target : source).write(w.keys.find_or_name(name), "v");
            }
            if (!is_open) continue;
            source.lists_migrations = true;
            source.migrating[chunk] = target.index();
            target.importing[chunk] = source.index();
        }
        return names;
    }

    void operator()(world& w, std::size_t open_slots, step_log& log) const {
        std::set<std::string> missing = prepare(w, open_slots);
        std::size_t bytes = 0;
        w.on_answer = [&bytes](const call& /*c*/, std::string_view reply) { bytes += reply.size(); };
        try {
            client c{w.settings.client};
            auto keys = scan(c, {.count = count, .parallel = parallel});
            while (const auto name = keys.next()) {
                if (missing.erase(*name) == 0) w.judgement.fail("the scan has returned " + *name + " twice");
            }
        } catch (const exception& e) {
            w.judgement.fail(std::string{"the scan has failed: "} + e.what());
        }
        w.on_answer = {};
        if (bytes > bytes_without_slots + (open_slots * bytes_for_slot))
            w.judgement.fail(std::to_string(open_slots) + " open slots cost " + std::to_string(bytes) + " bytes");
        if (!missing.empty()) w.judgement.fail("the scan has missed " + *missing.begin());
        log.end("scan");
    }
};

}  // namespace

stepped_plan plan_open_slots(std::uint64_t seed) {
    static constexpr std::array<std::int64_t, 3> counts{10, 100, 1000};
    dice random{seed ^ 0x0BE'5107ULL};
    const half_moved_slots how{.distance = random.between<std::size_t>(1, 3),
                               .targets = random.between<std::size_t>(1, 2),
                               .count = random.one_of(counts),
                               .parallel = random.between<std::size_t>(1, 3)};
    const std::size_t chunks = 4 * how.targets * random.between<std::size_t>(4, 12);
    stepped_plan p{.servers = quick_servers(seed, false),
                   .size = chunks * slots_in_chunk,
                   .keys = (chunks * how.distance * keys_in_chunk) + keys_to_find_nodes,
                   .things = "open slots with " + std::to_string(how.targets) + " targets, and a scan with COUNT " +
                             std::to_string(how.count),
                   .use_client = how,
                   .has_fault = false};
    p.servers.chunks = slot_count / slots_in_chunk;
    return p;
}

}  // namespace valkeyxx::simulation::backlog
