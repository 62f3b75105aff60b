#include "servers/scanning.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "servers/replies.hpp"
#include "servers/server_commands.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::scanning {

void page(call& c) {
    const std::size_t from = std::stoul(std::string{c.word(1)});
    const std::size_t count = std::stoul(std::string{c.word(3)});
    const std::vector<key>& all = c.w.keys.keys();
    std::vector<const key*> left;
    for (std::size_t k = 0; k < all.size(); ++k) {
        if (all[k].slot >= from && !c.n.read(k).empty()) left.push_back(&all[k]);
    }
    std::ranges::stable_sort(left, {}, &key::slot);
    std::size_t size = std::min(count, left.size());
    while (size != left.size() && left[size]->slot == left[size - 1]->slot) ++size;
    reply::array(c.out, 2);
    reply::bulk(c.out, std::to_string(size == left.size() ? 0 : left[size]->slot));
    reply::array(c.out, size);
    for (std::size_t i = 0; i < size; ++i) reply::bulk(c.out, left[i]->name);
}

}  // namespace valkeyxx::simulation::scanning
