#include "features/exactly_once/outcome_request.hpp"

#include <algorithm>
#include <array>

#include "features/exactly_once/once_records.hpp"
#include "features/exactly_once/once_script.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/outcome.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx {

encoded_command detail::outcome_request(std::string_view name, std::string_view key) {
    const std::string record = features::named_record(features::usual_once_prefix, key_slot(key), name);
    const std::array<std::string_view, 4> args{features::the_outcome_script(), "1", record, key};
    encoded_command question{command_id::eval_ro, args, encoded_command::keys::by_table};
    question.options().set_reads(read_from::primary);  // a replica may not know of the command yet
    question.ask_for_record();
    return question;
}

bool features::asks_for_outcome(std::string_view transaction) {
    const auto commands = routing::queued_in(transaction);
    return std::any_of(commands.begin(), commands.end(), [](std::string_view command) {
        const auto words = routing::words_of(command);
        return words.size() > 1 && words[1] == features::the_outcome_script();
    });
}

}  // namespace valkeyxx
