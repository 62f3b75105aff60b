#include "routing/results/result_writer.hpp"

#include <algorithm>
#include <limits>
#include <span>

#include "base/brief_error.hpp"
#include "command_core/table.hpp"

#include <valkeyxx/detail/movable_state.hpp>

namespace valkeyxx::detail {
namespace {

bool holds_text(const resp::node& one) noexcept {
    return one.kind < value_kind::array && one.size != 0;
}

}  // namespace

std::string_view result_writer::texts_of(reply_view reply) noexcept {
    std::size_t first = std::numeric_limits<std::size_t>::max();
    std::size_t end = 0;
    for (const resp::node& each : std::span{reply.node(), reply.node()->span}) {
        if (!holds_text(each)) continue;
        first = std::min<std::size_t>(first, each.at);
        end = std::max(end, std::size_t{each.at} + each.size);
    }
    first = std::min(first, end);
    return {reply.bytes() + first, end - first};
}

result_writer::result_writer(pipeline_result& into, const pipeline& commands)
    : result_writer{into, commands.size(), commands.origins_} {
    const auto& all = commands.entries_;
    for (const auto& each : all) {
        if (const auto hint = each.facts.info->hint) [[unlikely]] {
            keep_hint(static_cast<std::size_t>(&each - all.data()),
                      hint({commands.bytes_.data() + each.at, each.size}));
        }
    }
}

// There is always room for one more error. If the vector cannot grow after that, its last error stands for all later
// ones.
void result_writer::store(std::size_t index, error why) noexcept {
    auto& errors = into_->errors_;
    if (errors.size() + 1 >= errors.capacity()) {
        try {
            errors.reserve(2 * errors.capacity() + 2);
        } catch (const std::bad_alloc&) {
            if (errors.size() < errors.capacity()) errors.push_back(base::no_memory(executed::unknown));
        }
    }
    const bool has_room = errors.size() < errors.capacity();
    into_->items_[index] = {.base = has_room ? errors.size() : errors.size() - 1,
                            .root = {.at = 0, .size = 0, .span = 0, .kind = value_kind::null}};
    if (has_room) errors.push_back(std::move(why));
}

bool result_writer::refer(place at, std::size_t offset, std::span<const resp::node> reply) noexcept try {
    resp::node root = reply.front();
    root.at = static_cast<std::uint32_t>(into_->nodes_.size());
    into_->nodes_.insert(into_->nodes_.end(), reply.begin(), reply.end());
    refer(at, offset, root);
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

// Growing copies all replies, so this reserves room for the open commands, at the average size so far.
void result_writer::reserve_ahead(std::size_t needed, std::size_t open) noexcept try {
    constexpr std::size_t most = 1U << 20U;
    const std::size_t average = needed / std::max<std::size_t>(into_->size() - open, 1);
    into_->bytes_.reserve(needed + std::min(std::min(average, most) * open, most));
} catch (const std::bad_alloc&) {
    return;  // the replies so far may still fit
}

bool result_writer::append(std::string_view replies, std::size_t open) noexcept try {
    std::string& bytes = into_->bytes_;
    if (replies.size() > bytes.capacity() - bytes.size()) reserve_ahead(bytes.size() + replies.size(), open);
    bytes.append(replies);
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

// Copies the nodes of the reply, and with one call all bytes from its first text to its last one.
void result_writer::store_tree(reply_view reply) {
    const std::span<const resp::node> nodes{reply.node(), reply.node()->span};
    const std::string_view texts = texts_of(reply);
    into_->bytes_.append(texts);
    const auto first = static_cast<std::uint32_t>(texts.data() - reply.bytes());
    const auto copies = into_->nodes_.insert(into_->nodes_.end(), nodes.begin(), nodes.end());
    for (resp::node& copy : std::span{copies, nodes.size()}) copy.at = holds_text(copy) ? copy.at - first : 0;
}

void refuse_all(const pipeline& batch, pipeline_result& into, const error& why) {
    auto results = result_writer::for_errors(into, batch);
    for (std::size_t i = 0; i < batch.size(); ++i) results.store(i, why);
}

}  // namespace valkeyxx::detail
