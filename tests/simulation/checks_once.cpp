// What commands that must not run twice have left in the data.
#include <charconv>

#include "checks.hpp"
#include "servers/server.hpp"

namespace valkeyxx::simulation {

void note_effects(world& w) {
    const auto& keys = w.keys.keys();
    for (std::size_t k = 0; k < keys.size(); ++k) {
        const int owner = w.nodes.owner(keys[k].chunk);
        if (owner == nobody) continue;
        for (const auto execution : w.commands.pasts().executions(w.nodes.at(owner).data[k].effects)) {
            record& r = w.commands.of(w.commands.run(execution).of);
            ++r.effects;
            r.effect = execution;
        }
    }
}

void check_effects(world& w) {
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        if (!r.once) continue;
        const auto fail = [&](const std::string& what) { w.judgement.fail(what + ": " + w.commands.describe(n)); };
        if (r.effects > 1 && !w.nodes.torn(w.keys.keys()[r.key].chunk)) {
            fail("the data has " + std::to_string(r.effects) + " effects of one command");
        }
        if (r.failure || r.completions == 0) continue;
        const bool was_lost = w.nodes.data_was_lost(w.keys.chunk_with(r.key));
        if (r.effects == 0 && !was_lost) fail("acknowledged, and without an effect");
        if (r.effects != 1 || r.several_slots) continue;
        std::int64_t told = 0;
        std::from_chars(r.reply.data(), r.reply.data() + r.reply.size(), told);
        // A copy of it on another connection may run at the new primary, to which the acknowledged run was lost.
        const bool ran_again = r.runs.size() > 1 && was_lost;
        if (told % reply_unit != w.commands.run(r.effect).result && !ran_again) {
            fail("the reply is not that of the run that counts");
        }
    }
}

}  // namespace valkeyxx::simulation
