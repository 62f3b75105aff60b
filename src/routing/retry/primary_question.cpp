#include "routing/retry/primary_question.hpp"

#include <array>

#include "resp/encoder.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::routing {

bool is_script_at_replica(const command_facts& command, std::string_view error) {
    const bool runs_script = command.how == handling::once_script || runs_program(command);
    return runs_script && read_redirect(error).kind == rejection::read_only;
}

std::string primary_question(std::string_view script) {
    const auto words = words_of(script);  // EVAL script numkeys key ...
    const bool has_key = words.size() > 3 && words[2] != "0";
    std::string question;
    resp::append_command(question, std::array<std::string_view, 2>{"EXISTS", has_key ? words[3] : std::string_view{}});
    return question;
}

}  // namespace valkeyxx::routing
