#include "servers/once.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <set>
#include <string>

#include "features/exactly_once/once_script.hpp"
#include "servers/refusals.hpp"
#include "servers/replies.hpp"
#include "servers/scripts.hpp"
#include "servers/server.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::once {
namespace {

constexpr std::size_t number_size = 16;
constexpr std::string_view no_request = "0000000000000000";
constexpr std::string_view suffix = " script: 0123, on @user_script:1.";  // of an error that the script does not catch

// A key that an earlier command of the script has removed, in a slot that is moving: it is asked for at the other node.
constexpr std::string_view no_such_keys = "ERR Script attempted to access a non local key in a cluster node";

constexpr std::string_view not_in_scripts = "ERR This Valkey command is not allowed from script";

std::int64_t integer(std::string_view text) {
    std::int64_t n = 0;
    std::from_chars(text.data(), text.data() + text.size(), n);
    return n;
}

// Where ARGV begins.
std::size_t first_argument(const call& c) {
    return 3 + static_cast<std::size_t>(integer(c.word(2)));
}

class script_run {
  public:
    explicit script_run(call& c) : c_{c}, at_{first_argument(c)}, record_{c.w.keys.record(c.word(at_ - 1))} {}

    void go() {
        if (!in_time()) return;
        if (argument(3) == "1") return refuse("ONCEPROXY it has not run");
        read_other_records();
        before_ = c_.n.read(record_);
        if (const auto why = refused_record("GET")) {
            refuse(*why + std::string{suffix});
        } else if (!answered_from_record() && may_run() && in_order()) {
            if (!may_record()) probe();
            if (features::is_script(form())) {
                run_program();
            } else {
                run_commands();
            }
        }
    }

  private:
    [[nodiscard]] std::string_view argument(std::size_t n) const { return c_.word(at_ + n - 1); }
    [[nodiscard]] features::once_form form() const { return static_cast<features::once_form>(argument(5).front()); }
    [[nodiscard]] std::string_view number() const { return argument(1).substr(0, number_size); }
    // How many records it has besides its own: those of earlier requests, and perhaps a mark.
    [[nodiscard]] std::size_t other_records() const { return argument(1).size() / number_size - 1; }
    [[nodiscard]] std::size_t end_of_keys() const { return at_ - 1 - other_records(); }  // of the commands
    [[nodiscard]] std::chrono::milliseconds kept_for() const { return std::chrono::milliseconds{integer(argument(4))}; }

    bool in_time() {
        const std::chrono::milliseconds latest{integer(argument(2))};
        const auto now = c_.n.date();
        if (now <= latest && latest <= now + kept_for() / 2) return true;
        c_.for_each_number([this](command_number n) { c_.w.commands.asked_for_more(n); });
        reply::error(c_.out, "ONCECLOCK " + std::to_string(now.count()));
        return false;
    }

    bool answered_from_record() {
        const auto last = std::string_view{before_}.substr(0, number_size);
        if (last < number()) return false;
        if (last == number()) {
            // It lives longer (PEXPIRE), which is a write.
            const auto why = refused_write(c_, writes);
            if (why && why->starts_with("READONLY ")) {
                refuse(*why);
                return true;
            }
            if (!why) write_record(before_);
            leave_mark();
            c_.out += (why ? "*2\r\n:2\r\n" : "*2\r\n:1\r\n") + before_.substr(number_size);
        } else {
            // Whoever sent it waits for no reply any more. The history knows nothing of this error, so that a caller
            // who is told of it shows.
            reply::error(c_.out, "ERR a later request has used the record of this one");
        }
        return true;
    }

    bool may_run() {
        if (argument(3) != "0") return true;
        const auto why = refused_write(c_, writes);
        refuse(why && why->starts_with("READONLY ") ? *why : "ONCEGONE it is not run again");
        return false;
    }

    void read_other_records() {
        for (std::size_t i = 1; i <= other_records(); ++i) {
            const std::string_view wanted = argument(1).substr(i * number_size, number_size);
            const std::size_t key = c_.w.keys.record(c_.word(end_of_keys() + i - 1));
            const std::string found = c_.n.read(key).substr(0, number_size);
            if (i != other_records() || !argument(1).ends_with('+')) {
                is_in_order_ = is_in_order_ && found == wanted;
            } else if (is_in_order_ && found < wanted) {
                mark_ = wanted;
            }
        }
    }

    void leave_mark() {
        if (has_written_ && !mark_.empty()) c_.n.write_for(kept_for(), c_.w.keys.record(c_.word(at_ - 2)), mark_);
    }

    bool in_order() {
        if (is_in_order_) return true;
        probe();
        const bool is_alone = form() == features::once_form::one || form() == features::once_form::named;
        const bool lacks_memory = is_alone && (find_command(c_.inner[0][0])->traits & needs_memory) != 0 && full_;
        if (const auto why = refused_ ? refused_ : lacks_memory ? full_ : std::nullopt) {
            refuse(*why);
            return false;
        }
        c_.for_each_number([this](command_number n) { c_.w.commands.asked_for_more(n); });
        reply::error(c_.out, "ONCEORDER an earlier request of the caller has not run");
        return false;
    }

    [[nodiscard]] bool may_record() const {
        const std::vector<std::string_view> words{"SET"};
        return !forbidden(call{c_.w, c_.n, c_.s, words, c_.out, 0}, *find_command("SET"));
    }
    // Writes the record without a reply, to learn whether the server takes writes.
    void probe() {
        probed_ = true;
        const auto why = refused_record("SET");
        if (why) {
            (why->starts_with("OOM ") ? full_ : refused_) = why;
        } else {
            write_record(before_.empty() ? std::string{no_request} : before_.substr(0, number_size));
        }
    }
    // A full server accepts the record after a write that needs no memory.
    std::optional<std::string> keep(const std::string& replies) {
        auto why = refused_record("SET");
        if (why && why->starts_with("OOM ")) why = refused_write(c_, writes);
        if (why) return why;
        write_record(std::string{number()} + replies);
        leave_mark();
        return std::nullopt;
    }

    void write_record(std::string value) {
        c_.n.write_for(kept_for(), record_, std::move(value));
        has_written_ = true;
    }

    [[nodiscard]] std::optional<std::string> known_refusal(unsigned traits) const {
        if ((traits & writes) != 0 && refused_) return refused_;
        return (traits & needs_memory) != 0 ? full_ : std::nullopt;
    }

    bool transaction_may_run() {
        if (!probed_) probe();
        for (std::size_t i = 0; i < c_.inner.size(); ++i) {
            call part = part_with(c_.inner[i], c_.out);
            const known_command& k = *find_command(c_.inner[i][0]);
            const auto why = forbidden(part, k) ? refused(part, k) : known_refusal(k.traits);
            if (!why) continue;
            refuse_beside(*why, ":" + std::to_string(i + 1) + "\r\n");
            return false;
        }
        return true;
    }

    void run_commands() {
        const bool alone = form() == features::once_form::one || form() == features::once_form::named;
        const bool all_or_nothing = form() == features::once_form::transaction;
        if (!alone && uses_a_key_twice() && is_moving()) return refuse("TRYAGAIN the slot is moving");
        if (all_or_nothing && !transaction_may_run()) return;
        const auto together = all_or_nothing ? c_.w.commands.run_together(c_.inner_numbers) : nullptr;
        std::string replies;
        if (!alone) reply::array(replies, c_.inner.size());
        for (const auto& words : c_.inner) run_command(words, &words == &c_.inner.back(), replies);
        if (!refused_) refused_ = keep(replies);
        if (!refused_) {
            const bool is_plain = std::string_view{":+$"}.contains(replies.front()) && !replies.starts_with("$-1");
            const bool is_bare = form() == features::once_form::one && is_plain && !probed_;
            c_.out += is_bare ? replies : "*2\r\n:0\r\n" + replies;
        } else if (alone || all_or_nothing || refused_->starts_with("READONLY ")) {
            refuse(*refused_);
        } else {
            refuse_beside(*refused_, replies);
        }
    }

    void run_command(const std::vector<std::string_view>& words, bool is_last, std::string& replies) {
        if (words.empty()) return reply::null(replies, c_.s.protocol);  // it is left out
        call part = part_with(words, replies);
        const known_command& k = *find_command(words[0]);
        if (!probed_ && !is_last && (k.traits & (writes | needs_memory)) == writes) probe();
        auto why = known_refusal(k.traits);
        if (!why) why = refused(part, k);
        if (!why) {
            k.run(part);
            has_changed_ = has_changed_ || (k.traits & writes) != 0;
            has_written_ = has_written_ || has_changed_;
            return;
        }
        const std::string_view code = std::string_view{*why}.substr(0, why->find(' '));
        if (code == "OOM") {
            full_ = why;
            probed_ = true;
        }
        const bool waits_for_memory = code == "OOM" && form() != features::once_form::several && !has_changed_;
        if (code == "READONLY" || code == "NOREPLICAS" || code == "MISCONF" || waits_for_memory) {
            refused_ = why;
        } else if (*why != no_such_keys && *why != not_in_scripts) {
            // Nobody who sends a command by itself is told those two, so the history does not know of them.
            c_.w.commands.told(part.number, *why);
        }
        reply::error(replies, *why);
    }

    // That of the callers, which may fail after it has written.
    void run_program() {
        if (refused_) return refuse(*refused_);
        std::string result;
        call part{c_.w, c_.n, c_.s, c_.words, result, c_.number};
        part.keys.assign(c_.keys.begin(), c_.keys.begin() + static_cast<std::ptrdiff_t>(end_of_keys() - 3));
        if (scripts::run_own(part, has_written_)) has_written_ = true;
        if (result.starts_with("-OOM ")) probe();
        if (const auto why = result.starts_with("-OOM ") && full_ ? full_ : keep(result)) {
            refuse_beside(*why, result, result.substr(1, result.size() - 3));
        } else {
            c_.out += "*2\r\n:0\r\n" + result;
        }
    }

    [[nodiscard]] bool uses_a_key_twice() const {
        std::set<std::size_t> used;
        for (std::size_t i = 3; i < end_of_keys(); ++i) {
            const std::size_t key = c_.w.keys.find(c_.words[i]);  // its name may have a command's number behind it
            if (key != keyspace::none && !used.insert(key).second) return true;
        }
        return false;
    }
    // EXISTS, for two keys that never do.
    bool is_moving() {
        if (c_.w.settings.single) return false;
        const std::vector<std::string_view> words{"EXISTS"};
        call part{c_.w, c_.n, c_.s, words, c_.out, 0, {keyspace::none, keyspace::none - 1}, c_.slot};
        return !serves(part, reads);
    }

    call part_with(const std::vector<std::string_view>& words, std::string& out) {
        call part{c_.w, c_.n, c_.s, words, out, number_in(words.back())};
        add_keys(part, words, find_command(words[0])->traits);
        return part;
    }

    // Why the server does not run a command of the script: the part of its own checks that it repeats there.
    std::optional<std::string> refused(call& part, const known_command& k) {
        if (k.name == "EVAL") return std::string{not_in_scripts};
        if (auto why = forbidden(part, k)) return why->insert(why->find(' ') + 1, "ACL failure in script: ");
        if (!serves(part, k.traits)) return std::string{no_such_keys};
        return refused_write(part, k.traits);
    }
    // After its first write a script is not stopped any more.
    std::optional<std::string> refused_write(const call& part, unsigned traits) {
        if (has_written_ || (traits & writes) == 0) return std::nullopt;
        return refusal(part, traits | while_loading | while_stale | while_busy);
    }
    std::optional<std::string> refused_record(std::string_view name) {
        const std::vector<std::string_view> words{name};
        const call part{c_.w, c_.n, c_.s, words, c_.out, 0};
        const known_command& k = *find_command(name);
        if (auto why = forbidden(part, k)) return why->insert(why->find(' ') + 1, "ACL failure in script: ");
        return refused_write(part, k.traits);
    }

    // Nothing of it has run, or nothing that changes data.
    void refuse(const std::string& why) {
        c_.for_each_number([&](command_number n) { c_.w.commands.refused(n, why); });
        reply::error(c_.out, why);
    }
    // The same, as once_status::refused. @param told  what the caller gets, if that is not `why`
    void refuse_beside(const std::string& why, const std::string& beside, const std::string& told = {}) {
        c_.for_each_number([&](command_number n) { c_.w.commands.refused(n, told.empty() ? why : told); });
        c_.out += "*3\r\n:3\r\n";
        reply::bulk(c_.out, why);
        c_.out += beside;
    }

    call& c_;
    const std::size_t at_;
    const std::size_t record_;
    std::string before_;                  // the record
    std::optional<std::string> refused_;  // why the server takes no writes
    std::optional<std::string> full_;     // why it takes none that need memory
    std::string mark_;                    // the number to leave there; empty: none
    bool is_in_order_ = true;
    bool probed_ = false;
    bool has_written_ = false;
    bool has_changed_ = false;  // a command of the request has written
};

}  // namespace

bool is_record(std::string_view key) {
    return key.starts_with("valkeyxx:once:");
}

bool is_script(std::string_view text) {
    return text.find("ONCECLOCK") != std::string_view::npos;
}

void read_commands(call& c) {
    c.recorded = c.words.size() > 3 && c.word(0).starts_with("EVAL") && is_record(c.word(first_argument(c) - 1));
    const features::once_script& script = features::the_once_script();
    if (c.word(1) != script.digest && c.word(1) != script.text) return;
    const std::string_view form = c.word(first_argument(c) + 4);
    const bool alone = form == "1" || form == "k";
    for (std::size_t at = first_argument(c) + (alone ? 5 : 6); at < c.words.size();) {
        const auto count = static_cast<std::size_t>(std::abs(integer(c.words[at])) % 10'000);
        const auto first = c.words.begin() + static_cast<std::ptrdiff_t>(at) + 1;
        c.inner.emplace_back(first, first + static_cast<std::ptrdiff_t>(count));
        if (count != 0) c.inner_numbers.push_back(number_in(c.inner.back().back()));
        at += 1 + count;
    }
}

void find_outcome(call& c) {
    const std::string& record = c.n.read(c.keys.back());
    if (record.size() <= number_size) return reply::null(c.out, c.s.protocol);
    c.out += "*1\r\n" + record.substr(number_size);
}

void run(call& c) {
    for (const auto& words : c.inner) {
        if (!words.empty() && find_command(words[0]) == nullptr)
            return reply::error(c.out, "ERR the simulated server does not know " + std::string{words[0]});
    }
    const node::script_runs now{c.n};
    script_run{c}.go();
}

}  // namespace valkeyxx::simulation::once
