#include "dialogues/interpreter.hpp"

#include <algorithm>
#include <exception>
#include <span>
#include <stdexcept>
#include <utility>
#include <vector>

#include "dialogues/reply.hpp"

namespace valkeyxx::dialogues {
namespace {

using word_span = std::span<const std::string>;

[[noreturn]] void mismatch(const std::string& expected, const std::string& actual) {
    throw std::runtime_error{"mismatch\n  expected: " + expected + "\n  actual:   " + actual};
}

// A connection of a dialogue, in whole commands and replies.
class speaker {
  public:
    speaker(servers& on, std::string node) : on_{on}, node_{std::move(node)}, connection_{on.connect(node_)} {}

    [[nodiscard]] const std::string& node() const noexcept { return node_; }

    // Commands with semicolons between them leave in one write.
    void send(word_span words) {
        std::string bytes;
        while (!words.empty()) {
            const auto size = static_cast<std::size_t>(std::find(words.begin(), words.end(), ";") - words.begin());
            bytes += "*" + std::to_string(size) + "\r\n";
            for (const std::string& word : words.first(size)) {
                const std::string text = unquoted(word);
                bytes += "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
            }
            words = words.subspan(std::min(size + 1, words.size()));
        }
        connection_->send(bytes);
    }

    // Nullopt: the connection has ended, or nothing comes.
    std::optional<reply> next() {
        std::optional<reply> found;
        on_.wait_until([&] { return (found = arrived()).has_value() || !open_; });
        return found;
    }

    reply next_instead_of(const std::string& expected) {
        auto found = next();
        if (!found) mismatch(expected, open_ ? "nothing" : "the end of the connection");
        return *std::move(found);
    }

    reply ask(const std::vector<std::string>& command) {
        send(command);
        return next_instead_of("a reply to " + command[0]);
    }

    void expect_nothing() {
        if (const auto found = arrived()) mismatch("nothing", to_text(*found));
        if (!open_) mismatch("nothing", "the end of the connection");
    }

    void expect_end() {
        const auto found = next();
        if (found || open_) mismatch("the end of the connection", found ? to_text(*found) : "nothing");
    }

  private:
    std::optional<reply> arrived() {
        open_ = open_ && connection_->receive(unread_);
        return take_reply(unread_);
    }

    servers& on_;
    std::string node_;
    std::unique_ptr<connection> connection_;
    std::string unread_;
    bool open_ = true;
};

class interpreter {
  public:
    interpreter(servers& on, int protocol) : on_{on}, protocol_{protocol}, placeholders_{on.placeholders()} {}

    void run(const step& line) {
        std::vector<std::string> words;
        for (const std::string& word : line.words) words.push_back(filled_in(word));
        const std::string& verb = words[0];
        if (const std::size_t sign = verb.find_first_of("<>~"); sign != std::string::npos) {
            talk(named(verb.substr(0, sign)), verb.substr(sign), word_span{words}.subspan(1));
        } else if (verb == "connect" && words.size() == 3) {
            connect(words[1], words[2]);
        } else if (verb == "blocked" && words.size() == 2) {
            await_blocked(words[1]);
        } else if (verb == "close" && words.size() == 2) {
            close(words[1]);
        } else if (verb == "closed" && words.size() == 2) {
            named(words[1]).expect_end();
            speakers_.erase(words[1]);
        } else {
            operate(words);
        }
    }

    void finish() {
        for (auto& [name, each] : speakers_) each.expect_nothing();
    }

  private:
    [[nodiscard]] std::string filled_in(std::string word) const {
        for (std::size_t at = word.find('$'); at != std::string::npos; at = word.find('$', at)) {
            const std::size_t end = word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_", at + 1);
            const std::string name = word.substr(at + 1, std::min(end, word.size()) - at - 1);
            if (!placeholders_.contains(name)) throw std::runtime_error{"unknown placeholder $" + name};
            word.replace(at, name.size() + 1, placeholders_.at(name));
        }
        return word;
    }

    speaker& named(const std::string& name) {
        if (!speakers_.contains(name)) throw std::runtime_error{"there is no connection " + name};
        return speakers_.at(name);
    }

    void talk(speaker& who, const std::string& sign, word_span words) {
        const auto arrow = static_cast<std::size_t>(std::find(words.begin(), words.end(), "=>") - words.begin());
        const bool sends = sign == ">" || sign == "~";
        if (!sends && sign != "<" && sign != "<<") throw std::runtime_error{"unknown sign " + sign};
        if (sign == ">" && arrow == words.size()) return who.send(words);
        const reply expected = expected_reply(words.subspan(sends ? std::min(arrow + 1, words.size()) : 0), protocol_);
        reply actual;
        const auto attempt = [&] {
            if (sends) who.send(words.first(arrow));
            actual = who.next_instead_of(to_text(expected));
            return matches(expected, actual);
        };
        const bool repeats = sign == "~" || sign == "<<";
        if (!(repeats ? on_.wait_until(attempt) : attempt())) mismatch(to_text(expected), to_text(actual));
    }

    void connect(const std::string& name, const std::string& node) {
        speakers_.erase(name);
        const reply hello =
            speakers_.try_emplace(name, on_, node).first->second.ask({"HELLO", std::to_string(protocol_)});
        const auto id = std::find_if(hello.items.begin(), hello.items.end(), [](auto& r) { return r.text == "id"; });
        if (hello.items.end() - id < 2) mismatch("a reply to HELLO with an id", to_text(hello));
        placeholders_[name + "_id"] = (id + 1)->text;
    }

    // Asks the node about the connection until its line in CLIENT LIST is `wanted`.
    void await_listed(const std::string& name, const std::string& node, const std::string& what,
                      const std::function<bool(const std::string&)>& wanted) {
        speaker observer{on_, node};
        reply line;
        const bool found = on_.wait_until([&] {
            line = observer.ask({"CLIENT", "LIST", "ID", placeholders_.at(name + "_id")});
            return line.type == '$' && wanted(line.text);
        });
        if (!found) mismatch(what, to_text(line));
    }

    void await_blocked(const std::string& name) {
        speaker& who = named(name);
        await_listed(name, who.node(), "the flag b", [&who](const std::string& line) {
            who.expect_nothing();
            const std::size_t flags = line.find(" flags=");
            return flags != std::string::npos && line.find('b', flags) < line.find(' ', flags + 1);
        });
    }

    void close(const std::string& name) {
        const std::string node = named(name).node();
        named(name).expect_nothing();
        speakers_.erase(name);
        await_listed(name, node, "no such client", [](const std::string& line) { return line.empty(); });
    }

    void operate(const std::vector<std::string>& words) {
        std::string order;
        for (const std::string& word : words) order += (order.empty() ? "" : " ") + word;
        if (order == "fail over") return on_.fail_over();
        if (order == "stall replica") return on_.stall_replica(true);
        if (order == "resume replica") return on_.stall_replica(false);
        if (order == "move slot") return on_.move_slot();
        if (order == "remove primary") return on_.remove_primary();
        if (order == "stop primary") return on_.stop_primary();
        throw std::runtime_error{"unknown step: " + order};
    }

    servers& on_;
    int protocol_;
    std::map<std::string, std::string> placeholders_;
    std::map<std::string, speaker> speakers_;
};

}  // namespace

std::optional<std::string> first_failure(const dialogue& script, servers& on) {
    interpreter reader{on, script.protocol};
    std::string place;
    try {
        for (const step& line : script.steps) {
            place = line.place;
            reader.run(line);
        }
        place = "after " + place;
        reader.finish();
    } catch (const std::exception& failure) {
        return place + ", RESP" + std::to_string(script.protocol) + ": " + failure.what();
    }
    return std::nullopt;
}

}  // namespace valkeyxx::dialogues
