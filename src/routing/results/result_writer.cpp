#include "routing/results/result_writer.hpp"

#include "base/brief_error.hpp"
#include "command_core/table.hpp"

#include <valkeyxx/detail/movable_state.hpp>

namespace valkeyxx::detail {

result_writer::result_writer(pipeline_result& into, const pipeline& commands) : result_writer{into, commands.size()} {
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

bool result_writer::append(std::string_view replies) noexcept try {
    into_->bytes_.append(replies);
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

// Copies the nodes of the reply, and joins the texts of its scalars without gaps.
void result_writer::store_tree(std::size_t base, reply_view reply) {
    pipeline_result& into = *into_;
    for (const resp::node* n = reply.node(); n != reply.node() + reply.node()->span; ++n) {
        const reply_view each{reply.bytes(), n};
        resp::node copy = *n;
        copy.at = static_cast<std::uint32_t>(into.bytes_.size() - base);
        into.bytes_.append(each.text());
        into.nodes_.push_back(copy);
    }
}

void refuse_all(const pipeline& batch, pipeline_result& into, const error& why) {
    result_writer results{into, batch.size()};
    for (std::size_t i = 0; i < batch.size(); ++i) results.store(i, why);
}

}  // namespace valkeyxx::detail
