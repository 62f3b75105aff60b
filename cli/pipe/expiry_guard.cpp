#include "cli/pipe/expiry_guard.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>

#include "base/same_word.hpp"
#include "cli/common/pipe_input.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_reader.hpp"
#include "cli/pipe/databases.hpp"

namespace valkeyxx::cli {

namespace expiry_guard_detail {
namespace {

constexpr std::chrono::hours postponed_for{24};  // not for ever: the run may stop before the later command
constexpr std::chrono::minutes long_run{10};
constexpr std::chrono::seconds on_its_way{5};  // from reading a command until a server runs it

std::chrono::milliseconds now() {
    return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
}

bool is_append_only_file(const std::string& path) {
    struct stat facts {};
    return path.find(".aof", path.rfind('/') + 1) != std::string::npos && ::stat(path.c_str(), &facts) == 0 &&
           S_ISREG(facts.st_mode);
}

bool is_known_condition(std::string_view word) {
    return same_word(word, "NX") || same_word(word, "XX") || same_word(word, "GT") || same_word(word, "LT");
}

}  // namespace
}  // namespace expiry_guard_detail

void expiry_guard::tally::add(const expiry_ledger::expiry& one) {
    first = count++ == 0 ? one.line : std::min(first, one.line);
}

void expiry_guard::tally::tell(const std::string& consequence) const {
    if (count == 0) return;
    const auto others = count == 1 ? "" : " and in " + std::to_string(count - 1) + " more";
    complain("the expiry time in line " + std::to_string(first) + others + " has passed" + consequence);
}

expiry_guard::expiry_guard(const std::string& path)
    : has_read_ahead_{expiry_guard_detail::is_append_only_file(path)},
      is_base_{path.ends_with(".base.aof")},
      postponed_until_{expiry_guard_detail::now() + expiry_guard_detail::postponed_for} {
    if (has_read_ahead_) read_ahead(path);
}

// Stops at a flaw, which the run reports.
void expiry_guard::read_ahead(const std::string& path) {
    expiry_ledger ledger{[this](const expiry_ledger::expiry& one) { postpone(one); }};
    pipe_input input{path};
    command_reader reader;
    const auto start = expiry_guard_detail::now();
    for (;;) {
        const auto status = reader.next();
        if (status == command_reader::status::command) {
            ledger.add(reader.begin().line, reader.words(), start);
            continue;
        }
        if (status != command_reader::status::more) break;
        const auto count = input.read(reader.room()).value_or(0);
        if (count == 0) reader.end_input();
        reader.add(count);
    }
    to_restore_ = std::move(ledger).remaining();
    for (auto& database : to_restore_) {
        std::erase_if(database.second, [start](const auto& key) {
            return !key.second.is_needed || key.second.time > start + expiry_guard_detail::long_run;
        });
        for (const auto& key : database.second) postpone(key.second);
    }
}

void expiry_guard::postpone(const expiry_ledger::expiry& one) {
    if (postponed_.size() <= one.line) postponed_.resize(one.line + 1);
    postponed_[one.line] = true;
}

// The key may have been replaced in a way that the ledger does not see, like a list that became empty. So only a key
// that still has the postponed time is changed.
void expiry_guard::restore_last_times(databases& to) {
    constexpr std::int64_t tolerance_ms = 60'000;  // for the clock of the server
    for (const auto& [database, keys] : to_restore_) {
        bool works = !keys.empty() && to.select(database);  // after a failure, each key could take until its deadline
        for (const auto& [key, last] : keys) {
            if (works) {
                const auto left = to.selected().try_execute(raw<std::int64_t>("PTTL", key), on_primary());
                const auto expected = (postponed_until_ - expiry_guard_detail::now()).count();
                if (left && (*left < expected - tolerance_ms || *left > expected + tolerance_ms)) continue;
                works = left && to.selected().try_execute(raw<void>("PEXPIREAT", key, last.time.count()));
            }
            if (!works || last.time <= expiry_guard_detail::now()) (works ? gone_ : not_restored_).add(last);
        }
    }
}

std::span<const std::string_view> expiry_guard::pass(std::uint64_t line, std::span<const std::string_view> words) {
    const auto now = expiry_guard_detail::now();
    if (const auto told = postponed_.empty() ? std::nullopt : expiry_in(words)) {
        // The file has only commands whose condition was met. GT would now compare with a postponed time.
        // With any other option, the server gets all of them.
        if ((same_word(words[0], "PEXPIREAT") || same_word(words[0], "EXPIREAT")) &&
            std::ranges::all_of(words.subspan(3), expiry_guard_detail::is_known_condition))
            words = words.first(3);
        if (line < postponed_.size() && postponed_[line]) {
            later_time_ = std::to_string(postponed_until_.count() / (told->in_seconds ? 1000 : 1));
            changed_.assign(words.begin(), words.end());
            changed_[told->place] = later_time_;
            words = changed_;
        }
    }
    const auto needed = sent_.add(line, words, now);
    if (needed && needed->time <= now) {
        refusal_ = "this command needs a key that is lost, since its expiry time in line " +
                   std::to_string(needed->line) + " has passed" + remedy();
    } else if (needed && needed->time < (close_ ? close_->time : now + expiry_guard_detail::on_its_way)) {
        close_ = needed;
    }
    return words;
}

void expiry_guard::settle() {
    if (close_ && close_->time <= expiry_guard_detail::now()) missed_.add(*close_);
    close_.reset();
}

std::string expiry_guard::remedy() const {
    if (has_read_ahead_) return "; for an exact copy, start a server with the file";
    return "; if the input is an append-only file, save it as NAME.aof and start over with valkeyxx pipe NAME.aof; if "
           "that time is meant to delete the key, write DEL instead";
}

bool expiry_guard::report() const {
    if (!refusal_.empty()) return false;  // which says it all
    const auto now = expiry_guard_detail::now();
    tally gone = gone_;
    sent_.visit_remaining([&](const expiry_ledger::expiry& one) {
        if (one.time <= now) gone.add(one);
    });
    tally unknown;
    if (const auto& other = sent_.earliest_other(); other && other->time <= now) unknown.add(*other);
    missed_.tell(" during the run, perhaps before a later command that needs the key" + remedy());
    not_restored_.tell(" or is near, but could not be set after the run: such keys live for 24 hours");
    unknown.tell(
        ", and perhaps others: hash fields or keys are lost if later commands extend them; for an exact copy, start a "
        "server with the file");
    gone.tell(", so such keys are gone; if a later file extends them, join both into one .aof file and load that");
    return missed_.count + not_restored_.count + unknown.count == 0 && (gone.count == 0 || !is_base_);
}

}  // namespace valkeyxx::cli
