// The input of `valkeyxx pipe`. The first byte selects the limits, and the size of the pieces that arrive.
#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "fuzz/target.hpp"
#include "resp/encoder.hpp"

#include "cli/pipe/command_reader.hpp"
#include "cli/pipe/command_role.hpp"

namespace valkeyxx::command_file_fuzz {
namespace {

using cli::command_reader;
using fuzz::require;
using status = command_reader::status;

// Small limits, so that the fuzzer reaches them.
constexpr command_reader::limits tight{.words = 8, .word_bytes = 32, .command_bytes = 128};

struct reading {
    std::string commands = {};  // in RESP
    std::vector<command_reader::position> begins = {};
    bool malformed = false;

    bool operator==(const reading&) const = default;
};

void take_command(const command_reader& reader, const command_reader::limits& limits, reading& into) {
    const auto words = reader.words();
    require(!words.empty() && words.size() <= limits.words, "the number of words is within the limit");
    for (const auto word : words) require(word.size() <= limits.word_bytes, "a word is within the limit");
    require(reader.begin().byte < reader.end().byte, "a command takes input");
    if (cli::role_of(words) == cli::command_role::select) {
        require(cli::selected_database(words).value_or(0) >= 0, "a database is not negative");
    }
    resp::append_command(into.commands, words);
    into.begins.push_back(reader.begin());
}

reading read_file(std::string_view file, std::size_t piece, const command_reader::limits& limits) {
    command_reader reader{limits};
    reading all;
    bool ended = false;
    for (std::string_view unread = file;;) {
        const status found = reader.next();
        require(reader.end().byte <= file.size(), "a position is within the file");
        if (found == status::command) {
            take_command(reader, limits, all);
        } else if (found != status::more) {
            all.malformed = found == status::malformed;
            require(!all.malformed || (!reader.flaw().what.empty() && fuzz::is_one_line(reader.flaw().what)),
                    "a flaw is described in one line");
            require(all.malformed || reader.end().byte == file.size(), "all of a good file is read");
            return all;
        } else if (unread.empty()) {
            require(!ended, "nothing is needed after the end");
            reader.end_input();
            ended = true;
        } else {
            const auto room = reader.room();
            const std::size_t count = unread.copy(room.data(), std::min(room.size(), piece));
            require(count > 0, "there is room for input");
            reader.add(count);
            unread.remove_prefix(count);
        }
    }
}

}  // namespace

void run(std::string_view input) {
    const unsigned choice = fuzz::take_byte(input);
    const auto limits = (choice & 16U) != 0 ? tight : command_reader::limits{};
    const reading whole = read_file(input, input.size(), limits);
    require(read_file(input, 1 + choice % 16, limits) == whole, "a file in pieces has the same commands");
    if (whole.commands.empty()) return;
    const reading again = read_file(whole.commands, whole.commands.size(), {});
    require(again.commands == whole.commands && !again.malformed, "the commands are the same as arrays");
}

}  // namespace valkeyxx::command_file_fuzz
