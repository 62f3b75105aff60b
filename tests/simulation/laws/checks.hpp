// The laws. README.md states them, with their exceptions.
#pragma once

#include <vector>

#include "laws/audience.hpp"
#include "laws/other_clients.hpp"
#include "laws/stage.hpp"
#include "laws/tested_client.hpp"

namespace valkeyxx::simulation::laws {

// At the end of a run.
void check_calm(stage& s);
void check_order(stage& s);
void check_effort(stage& s);
/// Both for "calm" and for "recovery".
void check_messages(stage& s, const audience& subscriber);
void check_deployment(stage& s);
void check_options(stage& s);
void check_confirmation(stage& s);

/// One thing that a client was asked to do when all was well.
struct attempt {
    symptom if_not;
    const call_record* call;
    bool has_worked;
};
/// Whether the other deployment has got an address of the URL, or its name has led there at first.
[[nodiscard]] bool has_url_led_to_neighbour(const stage& s);
/// A command monitor of a client.
struct command_counter {
    explicit command_counter(tested_client& of) : monitor{of.monitor([count = seen] { ++*count; })} {}

    std::shared_ptr<std::size_t> seen = std::make_shared<std::size_t>();
    std::shared_ptr<void> monitor;
};
/// Null if the scenario has none.
struct receivers {
    audience* subscriber;
    const command_counter* monitor;
};
/// Lets the client do each kind of thing that the scenario has, on each key. For a simulated thread.
std::vector<attempt> examine(stage& s, tested_client& client, party who, receivers its, other_clients& others);
/// For a client that cannot be examined, since some of its calls do not end.
std::vector<attempt> open_calls(const stage& s);
/// @param old_client  from examine() or open_calls()
void check_recovery(stage& s, const std::vector<attempt>& old_client, const std::vector<attempt>& new_client);

}  // namespace valkeyxx::simulation::laws
