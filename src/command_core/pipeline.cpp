#include <valkeyxx/pipeline.hpp>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace valkeyxx {

void pipeline::append_unusual(const encoded_command& c) {
    append(detail::command_view::of(c));
}

void pipeline::append(const detail::command_view& c) {
    bytes_.reserve(bytes_.size() + c.bytes.size());
    if (c.memory != nullptr) {
        if (memory_.empty()) borrowed_ = 0;
        memory_.resize(entries_.size() + 1);
    }
    entries_.emplace_back(bytes_.size(), c.bytes.size(), c.facts, c.options);
    bytes_.append_in_room(c.bytes, false);
    if (c.memory != nullptr) {
        memory_.back() = *c.memory;
        borrowed_ += c.memory->added;
    }
    all_plain_ = all_plain_ && detail::is_plain(c.facts, c.options);
    once_ = once_ || c.options.once();
    if (c.options.apart()) own_options_.set_apart();
}

void pipeline::append_for(target to, const detail::command_view& c) {
    targets_.push_back(std::move(to));  // first: without it, the command would run on other nodes
    append(c);
    entries_.back().target = static_cast<std::uint32_t>(targets_.size());
    all_plain_ = false;
}

}  // namespace valkeyxx
