// The text of an error reply: redirects, refusals, the arguments that it repeats, and the hosts that it names.
#include <chrono>
#include <string>
#include <string_view>

#include "command_core/library_calls.hpp"
#include "features/exactly_once/once_script.hpp"
#include "fuzz/target.hpp"
#include "resp/server_error.hpp"
#include "routing/nodes/refusal.hpp"
#include "routing/own_machine.hpp"
#include "routing/retry/needed_version.hpp"
#include "routing/retry/not_offered.hpp"
#include "routing/retry/program_error.hpp"
#include "routing/retry/redirect.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::redirect_fuzz {
namespace {

using fuzz::require;
using routing::redirect;
using routing::rejection;

void check_target(const redirect& read) {
    const endpoint& to = *read.target;
    require(read.sends_on() && to.port != 0 && to.host != "?" && to.host.size() <= 255, "a target can be used");
    const auto again =
        routing::read_redirect("ASK " + std::to_string(read.slot) + " [" + to.host + "]:" + std::to_string(to.port));
    require(again.slot == read.slot && again.target == to, "a redirect is read as it was written");
    require(routing::means_itself(to.host, "192.0.2.1") == (routing::machine_of(to.host) != routing::machine::any),
            "no distant node sends the client to the client's own machine");
}

void check_as_error(std::string_view text) {
    const error why = resp::read_server_error(text);
    require(why == errc::server_error, "an error reply is a server_error");
    require(why.text().starts_with(why.server_code()), "the code begins the text");
    const error noted = routing::read_error_to("*2\r\n$10\r\nEXPIRETIME\r\n$1\r\nk\r\n", text);
    if (is_version_conflict(text)) {
        require(noted == errc::transaction_conflict, "the refusal of the script for hashes is a conflict");
    } else {
        require(noted.which() == why.which() && noted.text().starts_with(why.text()),
                "a note on versions only adds text");
    }
    require(!routing::passes_by_itself(why) || routing::may_answer_later(why), "what passes is answered later");
    const auto clock = features::read_clock_error(text).value_or(std::chrono::milliseconds{0});
    require(clock.count() >= 0 && clock < std::chrono::milliseconds::max() / 4, "times can be added and subtracted");
    // Any answer is allowed.
    static_cast<void>(routing::is_not_offered(why, "eval"));
    static_cast<void>(routing::runs_no_scripts(why));
    static_cast<void>(routing::is_no_cluster(why));
    static_cast<void>(routing::is_waited_out(why, retry_on::usual));
    static_cast<void>(resp::is_last_reply(text));
}

}  // namespace

void run(std::string_view input) {
    const redirect read = routing::read_redirect(input);
    require(read.slot < slot_count, "the slot exists");
    if (read.target) check_target(read);
    for (const bool harmless : {false, true}) {
        const redirect of_script = routing::read_program_error(input, 866, harmless);
        require(of_script == read || of_script == redirect{} || (harmless && !of_script.sends_on()),
                "only a script that may run again is retried for errors of its own");
        require(!of_script.by_cluster() || (of_script.slot == 866 && of_script.target),
                "a script is only redirected for its own slot");
    }
    const rejection kind = read.kind == rejection::none ? routing::read_condition(input) : read.kind;
    require(kind != rejection::none || routing::scope_of(kind, input) == routing::refusal_scope::none,
            "an ordinary error holds no other command back");
    static_cast<void>(routing::scope_of(kind, input));
    check_as_error(input);
}

}  // namespace valkeyxx::redirect_fuzz
