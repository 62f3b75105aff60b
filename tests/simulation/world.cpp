#include "world.hpp"

#include <utility>

namespace valkeyxx::simulation {

surroundings::surroundings(const plan& p, trace::mode m)
    : log{m}, random{p.seed}, net{time, random, p.wire}, keys{random, p.chunks, p.keys, p.queues} {}

world::world(plan p, trace::mode m) : settings{std::move(p)}, common{std::make_shared<surroundings>(settings, m)} {
    scheduler::set_client_clock(settings.client_clock);
}

world::world(plan p, std::shared_ptr<surroundings> existing) : settings{std::move(p)}, common{std::move(existing)} {}

world::world(world* first) : settings{first->settings}, common{first->common}, deployment{1}, neighbour{first} {
    first->neighbour = this;
}

}  // namespace valkeyxx::simulation
