#include <valkeyxx/script.hpp>

#include <utility>

#include "command_core/digest.hpp"

#include <valkeyxx/commands/scripting.hpp>
#include <valkeyxx/detail/movable_state.hpp>

namespace valkeyxx {

script::script(std::string text) : text_{std::move(text)}, digest_{sha1_of(text_)} {}

encoded_command script::encoded(command_id id, const strings& keys, const strings& args) const {
    if (digest_.empty()) detail::throw_moved_from();
    encoded_command c = detail::script_call(id, text_, keys, args);
    c.attach_digest(digest_);
    return c;
}

}  // namespace valkeyxx
