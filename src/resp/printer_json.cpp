// JSON output. Uses an explicit stack instead of recursion, since replies may be nested as deep as the limit of the
// decoder.
#include <cmath>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/print.hpp>

#include "base/hex.hpp"
#include "base/utf8.hpp"
#include "resp/number.hpp"
#include "resp/utf8.hpp"

namespace valkeyxx {

namespace {

// The letter after the backslash; 0 if `c` has none.
char json_escape_letter(char c) {
    constexpr std::string_view plain = "\\\"\n\r\t";
    constexpr std::string_view letters = "\\\"nrt";
    const std::size_t i = plain.find(c);
    return i == plain.npos ? '\0' : letters[i];
}

class json_printer {
  public:
    std::string print(const reply_view& reply) {
        put(reply);
        while (!open_.empty()) {
            level& top = open_.back();
            if (top.next == top.end) {
                out_ += top.is_map ? '}' : ']';
                open_.pop_back();
                continue;
            }
            if (!top.first) out_ += ',';
            top.first = false;
            if (top.is_map) {
                put_key(*top.next++);
                out_ += ':';
            }
            put(*top.next++);  // may move `top`
        }
        return std::move(out_);
    }

  private:
    struct level {
        reply_view::iterator next;
        reply_view::iterator end;
        bool is_map;
        bool first = true;
    };

    void put(const reply_view& value) {
        switch (value.kind()) {
            case value_kind::null:
                out_ += "null";
                break;
            case value_kind::simple_string:
            case value_kind::bulk_string:
            case value_kind::verbatim_string:
            case value_kind::big_number:
                put_string(value.text());
                break;
            case value_kind::integer:
                put_integer_text(value.text());
                break;
            case value_kind::real:
                put_real_text(value.text());
                break;
            case value_kind::boolean:
                out_ += value.text() == "t" ? "true" : "false";
                break;
            case value_kind::error:
                out_ += "{\"error\":";
                put_string(value.text());
                out_ += '}';
                break;
            case value_kind::array:
            case value_kind::set:
            case value_kind::push:
                open(value, false);
                break;
            case value_kind::map:
                open(value, true);
                break;
        }
    }

    void open(const reply_view& value, bool is_map) {
        out_ += is_map ? '{' : '[';
        open_.push_back({.next = value.begin(), .end = value.end(), .is_map = is_map});
    }

    void put_key(const reply_view& key) {
        switch (key.kind()) {
            case value_kind::null:
                out_ += "\"null\"";
                break;
            case value_kind::boolean:
                out_ += key.text() == "t" ? "\"true\"" : "\"false\"";
                break;
            // Aggregates as keys are not written as JSON inside a string: every level would double the backslashes.
            case value_kind::array:
            case value_kind::map:
            case value_kind::set:
            case value_kind::push:
                put_string(to_cli_text(key));
                break;
            default:
                put_string(key.text());
        }
    }

    // RESP allows a '+' and leading zeros, JSON does not.
    void put_integer_text(std::string_view text) {
        const auto n = resp::parse_integer(text);
        if (n) {
            out_ += resp::format(*n);
        } else {
            put_string(text);
        }
    }

    void put_real_text(std::string_view text) {
        const auto number = resp::parse_real(text);
        if (number && std::isfinite(*number)) {
            out_ += resp::format(*number);
        } else {
            put_string(text);
        }
    }

    void put_string(std::string_view text) {
        out_ += '"';
        while (!text.empty()) {
            const base::utf8_char c = base::first_char(text);
            if (const char letter = json_escape_letter(text.front())) {
                out_ += {'\\', letter};
            } else if (c.size != 0 && resp::is_printable(c.code)) {
                out_ += text.substr(0, c.size);
            } else {
                put_escaped(c.size != 0 ? c.code : static_cast<unsigned char>(text.front()));
            }
            text.remove_prefix(c.size != 0 ? c.size : 1);
        }
        out_ += '"';
    }

    void put_escaped(char32_t code) {
        if (code > 0xffff) {  // as two surrogates
            put_escaped(0xd800 + ((code - 0x10000) >> 10U));
            put_escaped(0xdc00 + ((code - 0x10000) & 0x3ffU));
            return;
        }
        out_ += "\\u" + base::hex_of_number(static_cast<std::uint16_t>(code));
    }

    std::string out_;
    std::vector<level> open_;
};

}  // namespace

std::string to_json(reply_view reply) {
    return json_printer{}.print(reply);
}

}  // namespace valkeyxx
