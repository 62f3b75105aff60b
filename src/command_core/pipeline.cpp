#include <valkeyxx/pipeline.hpp>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace valkeyxx {

void pipeline::append(std::string_view bytes, const command_facts& facts, const detail::call_options& options) {
    bytes_.reserve(bytes_.size() + bytes.size());
    entries_.emplace_back(bytes_.size(), bytes.size(), facts, options);
    bytes_.append_in_room(bytes, false);
    all_plain_ = all_plain_ && detail::is_plain(facts, options);
    once_ = once_ || options.once();
    if (options.apart()) own_options_.set_apart();
}

void pipeline::append_for(target to, std::string_view bytes, const command_facts& facts,
                          const detail::call_options& options) {
    targets_.push_back(std::move(to));  // first: without it, the command would run on other nodes
    append(bytes, facts, options);
    entries_.back().target = static_cast<std::uint32_t>(targets_.size());
    all_plain_ = false;
}

}  // namespace valkeyxx
