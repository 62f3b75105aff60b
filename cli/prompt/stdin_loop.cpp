// Commands from a file or pipe, each with its reply.
#include <poll.h>

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>

#include "cli/common/pipe_input.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_reader.hpp"
#include "cli/pipe/input_warnings.hpp"
#include "cli/pipe/known_command.hpp"
#include "cli/prompt/input_loops.hpp"

namespace valkeyxx::cli::prompt {

namespace {

std::string at_line(command_reader::position at) {
    return "stdin: line " + std::to_string(at.line) + ": ";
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
    if (found == command_reader::status::malformed) {
        throw std::runtime_error{at_line(reader.flaw().at) + reader.flaw().what +
                                 "; the rest of the input has not run"};
    }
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
    std::uint64_t commands = 0;

    void warn() const { std::ranges::for_each(input_warnings(expiries, reader.doubts(), commands), complain); }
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
        if (same_word(words[0], "CONNECT"))
            throw std::runtime_error{at_line(reader.begin()) + "CONNECT needs a terminal: use -h and -p"};
        const command_outcome done = talk.run(read.expiries.pass(++read.commands, words));
        if (!done.has_failed) continue;
        has_failed = true;
        complain(at_line(reader.begin()) +
                 (done.why ? done.why->message() : std::string{words[0]} + " has failed, at least in part"));
        if (rules.stops_at_error || done.stops_input) throw std::runtime_error{"the rest of the input has not run"};
    }
    if (is_first) talk.servers()->named().connect();  // no input is no success without a server
    return !has_failed;
}

}  // namespace

bool run_stdin(conversation& talk, stdin_rules rules) {
    read_so_far read;
    bool has_worked = false;
    try {
        has_worked = run_lines(talk, rules, read);
    } catch (const std::exception&) {
        read.warn();
        throw;
    }
    read.warn();
    return has_worked;
}

}  // namespace valkeyxx::cli::prompt
