// Commands from a file or pipe, each with its reply.
#include <poll.h>

#include <algorithm>
#include <stdexcept>
#include <string>

#include "cli/common/pipe_input.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_reader.hpp"
#include "cli/pipe/expiry_guard.hpp"
#include "cli/pipe/known_command.hpp"
#include "cli/prompt/input_loops.hpp"

namespace valkeyxx::cli::prompt {

namespace {

std::string at_line(command_reader::position at) {
    return "stdin: line " + std::to_string(at.line) + ": ";
}

[[noreturn]] void stop_before(command_reader::position at, const std::string& why) {
    throw std::runtime_error{at_line(at) + why + "; the rest of the input has not run"};
}

void refill(command_reader& reader, pipe_input& input) {
    const auto room = reader.room();
    if (room.empty()) return;  // the reader reports why
    pollfd readable{.fd = input.descriptor(), .events = POLLIN, .revents = 0};
    ::poll(&readable, 1, -1);  // stdin may be in non-blocking mode
    const auto count = input.read(room);
    if (count == 0U) reader.end_input();
    reader.add(count.value_or(0));
}

// Returns false at the end.
bool read_command(command_reader& reader, pipe_input& input) {
    auto found = reader.next();
    for (; found == command_reader::status::more; found = reader.next()) refill(reader, input);
    if (found == command_reader::status::malformed) stop_before(reader.flaw().at, reader.flaw().what);
    return found == command_reader::status::command && !is_quit(reader.words());
}

void require_command(conversation& talk, const command_reader& reader) {
    const word_span words = reader.words();
    if (encoded_command{words}.facts().route != key_route::unlisted || ask_arity(talk.servers()->named(), words[0]))
        return;
    throw std::runtime_error{no_command_sentence("stdin", reader.begin().line, words[0])};
}

struct read_so_far {
    command_reader reader;
    expiry_guard expiries{"-"};
    bool has_run = false;

    // Returns false if data may be lost.
    bool tell() const {
        std::ranges::for_each(reader.doubts().warnings(has_run), complain);
        return expiries.report();
    }
};

bool run_lines(conversation& talk, stdin_rules rules, read_so_far& read) {
    pipe_input input{"-"};
    command_reader& reader = read.reader;
    bool has_failed = false;
    bool is_first = true;
    for (; read_command(reader, input); is_first = false) {
        const word_span words = reader.words();
        if (is_first && !rules.is_forced) require_command(talk, reader);
        // Without a server, each line would wait for its deadline. These two may be needed to connect.
        if (!is_any_of(words[0], {"AUTH", "HELLO"})) talk.servers();
        // Input must not be able to send the password to another host.
        if (same_word(words[0], "CONNECT")) stop_before(reader.begin(), "CONNECT needs a terminal: use -h and -p");
        const word_span to_send = read.expiries.pass(reader.begin().line, words);
        if (!read.expiries.refusal().empty()) stop_before(reader.begin(), read.expiries.refusal());
        read.has_run = true;
        const command_outcome done = talk.run(to_send);
        if (!talk.is_in_transaction()) read.expiries.settle();
        if (!done.has_failed) continue;
        has_failed = true;
        complain(at_line(reader.begin()) +
                 without_long_name(done.why ? done.why->message()
                                            : std::string{words[0]} + " has failed, at least in part"));
        if (rules.stops_at_error || done.stops_input) throw std::runtime_error{"the rest of the input has not run"};
    }
    if (is_first) talk.servers()->named().connect();  // no input is no success without a server
    return !has_failed;
}

}  // namespace

bool run_stdin(conversation& talk, stdin_rules rules) {
    read_so_far read;
    try {
        const bool has_worked = run_lines(talk, rules, read);
        return read.tell() && has_worked;
    } catch (const std::exception&) {
        read.tell();
        throw;
    }
}

}  // namespace valkeyxx::cli::prompt
