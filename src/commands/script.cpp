#include <valkeyxx/script.hpp>

#include <utility>

#include "command_core/digest.hpp"

#include <valkeyxx/detail/movable_state.hpp>

namespace valkeyxx {

script::script(std::string text) {
    std::string digest = sha1_of(text);
    code_ = detail::shared_script{std::move(text), std::move(digest)};
}

const detail::shared_script& script::code() const {
    if (!code_) detail::throw_moved_from();
    return code_;
}

}  // namespace valkeyxx
