#include "routing/fanout/owner_split.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "command_core/slot_arguments.hpp"
#include "resp/encoder.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {
namespace {

struct share {
    node_id owner = no_node;
    std::vector<named_slots> slots = {};
};

// Adjacent slots of one argument stay a range; slots of several arguments stay apart, as the caller wrote them.
void add(share& to, std::uint16_t slot, std::string_view destination, bool continues) {
    if (continues) {
        to.slots.back().slots.last = slot;
    } else {
        to.slots.push_back({.slots = {slot, slot}, .to = destination});
    }
}

std::vector<share> shares_of(const std::vector<named_slots>& all, const router& routes) {
    std::vector<share> shares;
    std::size_t last = 0;  // of the slot before
    for (const named_slots& argument : all) {
        bool first = true;
        for (std::uint32_t i = argument.slots.first; i <= argument.slots.last; ++i) {
            const auto slot = static_cast<std::uint16_t>(i);
            const node_id owner = routes.primary(slot);
            const bool same = !shares.empty() && shares[last].owner == owner;
            if (!same) {
                const auto known =
                    std::find_if(shares.begin(), shares.end(), [=](const share& s) { return s.owner == owner; });
                last = static_cast<std::size_t>(known - shares.begin());
                if (known == shares.end()) shares.push_back({.owner = owner});
            }
            add(shares[last], slot, argument.to, same && !first);
            first = false;
        }
    }
    return shares;
}

// The fragments get their bytes from `requests`, which has one request for each.
split_command with_requests(std::vector<fragment> fragments, std::string_view requests) {
    auto bytes = std::make_unique<char[]>(requests.size() + detail::padded_size);
    std::string_view rest{bytes.get(), requests.copy(bytes.get(), requests.size())};
    for (fragment& f : fragments) {
        f.bytes = rest.substr(0, request_size(rest));
        rest.remove_prefix(f.bytes.size());
    }
    return {.fragments = std::move(fragments), .bytes = std::move(bytes), .places = {}};
}

}  // namespace

split_command split_by_owner(std::string_view request, const command_facts& facts, const router& routes) {
    const auto words = words_of(request);
    const auto named = read_named_slots(facts.info->id, words);
    std::vector<fragment> fragments;
    if (!named || named->empty()) {  // any node says what is wrong with it
        fragments.push_back({.bytes = {}, .facts = facts, .places = {}});
        fragments.back().facts.route = key_route::any;
        return with_requests(std::move(fragments), request);
    }
    const auto shares = shares_of(*named, routes);
    std::string requests;
    for (const share& one : shares) {
        const auto arguments = slot_arguments(facts.info->id, one.slots);
        std::vector<std::string_view> part{words[0], words[1]};
        part.insert(part.end(), arguments.begin(), arguments.end());
        fragment& added = fragments.emplace_back();
        resp::append_command(requests, part);
        added.facts = facts;
        added.facts.slot = one.slots.front().slots.first;
        added.facts.route = key_route::slot;  // without a known owner, it waits for one like a command with a key
    }
    return with_requests(std::move(fragments), requests);
}

}  // namespace valkeyxx::routing
