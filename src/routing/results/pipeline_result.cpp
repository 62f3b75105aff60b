// The errors in a pipeline_result.
#include <algorithm>

#include "base/brief_error.hpp"
#include "base/immortal.hpp"

#include <valkeyxx/pipeline.hpp>

namespace valkeyxx {

const error& pipeline_result::failure(std::size_t index) const noexcept {
    if (index >= items_.size()) {
        static const base::immortal<error> missing{
            base::brief_error(errc::invalid_argument,
                              "the result has no such command: the handle is of another pipeline or transaction, from "
                              "before clear(), or of an earlier attempt of optimistic()")};
        return *missing;
    }
    if (failed(index)) return errors_[items_[index].base];
    static const base::immortal<error> none{
        base::brief_error(errc::invalid_argument, "the command has not failed: ask failed() before failure()")};
    return *none;
}

std::optional<std::size_t> pipeline_result::first_failed() const noexcept {
    if (ok()) return std::nullopt;
    const auto found = std::find_if(items_.begin(), items_.end(), [](const item& i) { return i.root.span == 0; });
    return static_cast<std::size_t>(found - items_.begin());
}

void pipeline_result::throw_first_error() const {
    if (const auto index = first_failed()) throw exception{failure(*index).at(*index)};
}

}  // namespace valkeyxx
