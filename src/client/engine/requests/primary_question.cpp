#include "client/engine/requests/primary_question.hpp"

#include <array>
#include <vector>

#include "client/engine/engine.hpp"
#include "command_core/table.hpp"
#include "resp/encoder.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::clients {

void primary_question::refused(const request& r, std::string_view error) {
    const bool runs_script = r.facts().how == handling::once_script || routing::runs_program(r.facts());
    if (runs_script && routing::read_redirect(error).kind == routing::rejection::read_only) ask(r);
}

void primary_question::ask(const request& script) {
    if (where() != place::nowhere) return;
    const auto words = routing::words_of(script.bytes());  // EVAL script numkeys key ...
    const bool has_key = words.size() > 3 && words[2] != "0";
    text_.clear();
    resp::append_command(text_, std::array<std::string_view, 2>{"EXISTS", has_key ? words[3] : std::string_view{}});
    prepare(owner());
    insist_on_primary();  // else the client would go on reading from this node
    set_command(text_, {.info = &info_of(command_id::exists)});
    set_deadline(owner().default_deadline());
    owner().dispatcher().ask(*this);
}

}  // namespace valkeyxx::clients
