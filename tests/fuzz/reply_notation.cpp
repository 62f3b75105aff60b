#include "fuzz/reply_notation.hpp"

#include <cstddef>
#include <string>
#include <utility>

#include "fuzz/target.hpp"
#include "resp/decoder.hpp"

namespace valkeyxx::fuzz {
namespace {

// Writes values in RESP. The header of an aggregate can be written only when it is closed.
class resp_writer {
  public:
    void add_scalar(char type, std::string_view text) {
        std::string& to = add_element();
        to += type;
        if (type == '=') {
            to += std::to_string(text.size() + 4) + "\r\ntxt:";
        } else if (type == '$') {
            to += std::to_string(text.size()) + "\r\n";
        }
        to.append(text).append("\r\n");
    }
    void open(char type) { open_.push_back({.type = type}); }
    void close() {
        if (open_.size() == 1) return;
        const bool is_map = open_.back().type == '%';
        if (is_map && open_.back().count % 2 != 0) add_scalar('_', "");
        const aggregate last = std::move(open_.back());
        open_.pop_back();
        add_element() += last.type + std::to_string(is_map ? last.count / 2 : last.count) + "\r\n" + last.elements;
    }
    std::string finish() && {
        while (open_.size() > 1) close();
        return std::move(open_.front().elements);
    }

  private:
    struct aggregate {
        char type = 0;
        std::size_t count = 0;
        std::string elements = {};
    };

    std::string& add_element() {
        ++open_.back().count;
        return open_.back().elements;
    }

    std::vector<aggregate> open_{1};  // the first one holds the replies
};

std::string to_resp(std::string_view input) {
    resp_writer writer;
    while (!input.empty()) {
        const auto mark = static_cast<char>(take_byte(input));
        if (std::string_view{"+-:$,#_(="}.find(mark) != std::string_view::npos) {
            writer.add_scalar(mark, take_until(input, '`'));
        } else if (mark == '[') {
            writer.open('*');
        } else if (mark == '{') {
            writer.open('%');
        } else if (mark == '~' || mark == '>') {
            writer.open(mark);
        } else if (mark == ']') {
            writer.close();
        }
    }
    return std::move(writer).finish();
}

}  // namespace

std::vector<value> read_replies(std::string_view input) {
    const std::string wire = to_resp(input);
    std::vector<value> replies;
    resp::decoder decoder;
    for (std::string_view unread = wire; decoder.parse(unread) == resp::decoder::status::ready;) {
        replies.emplace_back(decoder.reply());  // in memory of its own, so that a sanitizer sees a read behind it
        unread.remove_prefix(decoder.consumed());
    }
    return replies;
}

value read_reply(std::string_view input) {
    auto replies = read_replies(input);
    return replies.empty() ? value{} : std::move(replies.front());
}

}  // namespace valkeyxx::fuzz
