// Commands from a user at a terminal.
#include <chrono>
#include <stdexcept>
#include <string>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/print.hpp>

#include "cli/output/text.hpp"
#include "cli/pipe/line_doubt.hpp"
#include "cli/prompt/input_loops.hpp"
#include "cli/prompt/line_editor.hpp"
#include "cli/prompt/typed_line.hpp"

namespace valkeyxx::cli::prompt {

namespace {

void print_error(std::string_view text) {
    write_error("(error) " + to_line(text) + "\n");
}

void print_failure(const error& why) {
    if (why == errc::cancelled) {
        write_error(why.may_have_run() ? "(interrupted; the command was sent, and may have run)" : "(interrupted)");
    } else if (why.server_code() == "NOAUTH") {
        print_error(why.message() + " (log in with AUTH [username] password)");
    } else if (why != errc::transaction_conflict) {  // which the reply has told
        print_error(is_error_reply(why) && why.refused_command().empty() ? why.text() : why.message());
    }
}

void warn_of_typography(std::string_view line) {
    line_doubts doubts;
    doubts.look_at(line, 1);
    if (doubts.found().contains(line_doubt::typographic))
        complain("the line has typographic quotes or spaces, which do not separate arguments");
}

class terminal_loop {
  public:
    explicit terminal_loop(conversation& talk) : talk_{&talk} {
        if (!editor_) editor_ = plain_editor(keys_);
    }

    void run() {
        const cancel_scope scope{interrupt_token{}};
        learn_commands();
        do {
            if (keys_.take_interrupt()) write_error("\n");
        } while (take_line());
    }

  private:
    // Returns false at the end.
    bool take_line() try {
        const auto text = editor_->read(talk_->label());
        if (!text) {
            write_error("\n");
            return keys_.take_interrupt();
        }
        const typed_line line{*text};
        if (line.flaw().empty() && line.words().empty()) return true;
        if (line.flaw().empty() && is_quit(line.words())) return false;
        warn_of_typography(*text);
        const bool has_worked = run_line(line);
        // A line that has failed may be a mistyped AUTH, or a password by itself.
        if (!text->starts_with(' ') && !may_have_secret(*text)) editor_->remember(*text, has_worked);
        return true;
    } catch (const std::invalid_argument& wrong) {
        refuse_line(wrong.what());
        return true;
    }

    bool run_line(const typed_line& line) {
        const word_span words = line.words();
        if (!line.flaw().empty()) {
            refuse_line(line.flaw());
            return false;
        }
        if (is_any_of(words[0], {"HELP", "?"})) {
            write_result(guide_.help(words.subspan(1)));
        } else if (words.size() == 1 && same_word(words[0], "CLEAR")) {
            write_error("\x1b[H\x1b[2J");
        } else {
            for (auto left = line.runs(); left != 0 && !this_thread_cancelled(); --left) {
                if (!run_command(words)) return false;
            }
        }
        return true;
    }

    bool run_command(word_span words) {
        const command_outcome done = talk_->run(words);
        const bool has_dropped = done.has_failed && done.stops_input && keys_.drop_input();
        if (done.why) print_failure(*done.why);
        if (done.node) write_error("(from " + to_line(done.node->text()) + ")\n");
        if (has_dropped) tell_of_dropped_lines();
        if (done.has_failed) return false;
        const bool may_know_more = !has_asked_ || is_any_of(words[0], {"AUTH", "HELLO", "CONNECT", "MODULE"});
        if (may_know_more && !talk_->is_in_transaction() && !this_thread_cancelled()) learn_commands();
        return true;
    }

    // Pasted lines after an open quote are the rest of a value, and no commands.
    void refuse_line(std::string_view why) {
        const bool has_dropped = keys_.drop_input();
        talk_->skip_line();
        print_error(why);
        if (has_dropped) tell_of_dropped_lines();
    }

    static void tell_of_dropped_lines() { complain("the lines that were pasted after this one have not run"); }

    void learn_commands() try {
        client& server = talk_->servers()->named();
        const auto docs = server.try_execute(raw("COMMAND", "DOCS"));
        if (!docs && !is_error_reply(docs.error())) throw exception{docs.error()};
        has_asked_ = docs || docs.error().server_code() != "BUSY";
        if (docs) {
            guide_.add_docs(*docs);
        } else if (const auto names = server.try_execute(raw("COMMAND"))) {  // the prompt also works without them
            guide_.add_names(*names);
        }
    } catch (const exception& failure) {
        if (failure.error() != errc::cancelled) print_failure(failure.error());
    }

    conversation* talk_;
    terminal keys_;
    command_guide guide_;
    std::unique_ptr<line_editor> editor_ = libedit_editor(keys_, guide_);
    bool has_asked_ = false;
};

}  // namespace

void run_terminal(conversation& talk) {
    terminal_loop{talk}.run();
}

}  // namespace valkeyxx::cli::prompt
