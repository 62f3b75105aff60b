#include "cli/pipe/expiry_ledger.hpp"

#include <algorithm>
#include <charconv>
#include <initializer_list>

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>

#include "base/same_word.hpp"
#include "cli/pipe/command_role.hpp"

namespace valkeyxx::cli {

namespace expiry_ledger_detail {
namespace {

using word_list = std::span<const std::string_view>;

constexpr std::chrono::hours followed_ahead{1};
constexpr std::size_t most_bytes = std::size_t{128} << 20U;
constexpr std::size_t bytes_of_entry = 100;  // without its key

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(names, [word](std::string_view name) { return same_word(name, word); });
}

// words.size() if there is none.
std::size_t place_of(word_list words, std::size_t from, std::initializer_list<std::string_view> names) {
    while (from < words.size() && !is_one_of(words[from], names)) ++from;
    return std::min(from, words.size());
}

std::optional<expiry_argument> read(word_list words, std::size_t place, bool in_seconds, bool of_first_key) {
    constexpr std::int64_t latest = std::int64_t{1} << 52U;  // more could overflow
    if (place >= words.size()) return std::nullopt;
    const auto text = words[place];
    std::int64_t n = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), n);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return expiry_argument{
        .place = place,
        .time = std::chrono::milliseconds{std::clamp<std::int64_t>(n, 0, latest) * (in_seconds ? 1000 : 1)},
        .in_seconds = in_seconds,
        .of_first_key = of_first_key};
}

std::optional<expiry_argument> read_option(word_list words, std::size_t from, bool of_first_key) {
    const auto at = place_of(words, from, {"EXAT", "PXAT"});
    return at == words.size() ? std::nullopt : read(words, at + 1, same_word(words[at], "EXAT"), of_first_key);
}

}  // namespace
}  // namespace expiry_ledger_detail

std::optional<expiry_argument> expiry_in(std::span<const std::string_view> words) {
    const auto is = [words](auto... names) { return (same_word(words[0], names) || ...); };
    if (is("SET")) return expiry_ledger_detail::read_option(words, 3, true);
    if (is("GETEX", "HSETEX", "HGETEX", "MSETEX")) return expiry_ledger_detail::read_option(words, 2, is("GETEX"));
    if (is("EXPIREAT", "PEXPIREAT")) return expiry_ledger_detail::read(words, 2, is("EXPIREAT"), true);
    if (is("HEXPIREAT", "HPEXPIREAT")) return expiry_ledger_detail::read(words, 2, is("HEXPIREAT"), false);
    if (is("RESTORE", "RESTORE-ASKING") && expiry_ledger_detail::place_of(words, 4, {"ABSTTL"}) < words.size() &&
        words[2] != "0") {
        return expiry_ledger_detail::read(words, 2, false, true);
    }
    return std::nullopt;
}

std::optional<expiry_ledger::expiry> expiry_ledger::add(std::uint64_t line, std::span<const std::string_view> words,
                                                        std::chrono::milliseconds now) {
    needed_.reset();
    if (words.size() < 2) return std::nullopt;
    if (same_word(words[0], "SELECT")) selected_ = selected_database(words).value_or(selected_);
    const auto told = expiry_in(words);
    if (bytes_ != 0) apply_to_known(words, told && told->of_first_key);
    if (!told) return needed_;
    const expiry set{.line = line, .time = told->time};
    if (told->of_first_key && set.time < now + expiry_ledger_detail::followed_ahead) {
        follow(selected_, words[1], set);
    } else {
        stop_following(set);
    }
    return told->of_first_key && set.time <= now ? std::nullopt : needed_;  // it deletes the key anyway
}

void expiry_ledger::apply_to_known(std::span<const std::string_view> words, bool sets_expiry) {
    const auto is = [words](auto... names) { return (same_word(words[0], names) || ...); };
    const auto has = [words](auto... options) {
        return expiry_ledger_detail::place_of(words, 3, {options...}) < words.size();
    };
    if (is("DEL", "UNLINK")) {
        for (const auto key : words.subspan(1)) end(key, false);
    } else if (is("MSET")) {
        for (std::size_t i = 1; i < words.size(); i += 2) end(words[i], false);
    } else if (is("GETSET", "SETEX", "PSETEX", "RESTORE", "RESTORE-ASKING") || (is("SET") && !has("KEEPTTL"))) {
        end(words[1], has("XX", "IFEQ", "IFDEQ"));
    } else if (sets_expiry || is("PERSIST", "EXPIRE", "PEXPIRE")) {
        end(words[1], true);
    } else if ((words.size() == 3 && is("RENAME", "RENAMENX")) || (words.size() >= 3 && is("MOVE"))) {
        auto moved = take(words[1]);
        if (!is("MOVE")) end(words[2], false);
        if (!moved) return;
        need(*moved);
        const int database = is("MOVE") ? selected_database(words.subspan(1, 2)).value_or(selected_) : selected_;
        follow(database, words[is("MOVE") ? 1 : 2], *moved);
    } else if (is("COPY")) {
        auto copied = take(words[1]);
        if (!copied) return;
        need(*copied);
        stop_following(*copied);
    } else if (is("SWAPDB")) {
        visit_remaining([this](const expiry& each) { stop_following(each); });
        databases_.clear();
        bytes_ = 0;
    } else {
        need_keys_of(words);
    }
}

// The library tells only the slot of a command's keys. That is enough to rule out most values that are names of keys.
void expiry_ledger::need_keys_of(std::span<const std::string_view> words) {
    keys& known = databases_[selected_];
    std::optional<command_facts> facts;
    for (const auto word : words.subspan(1)) {
        const auto found = known.find(word);
        if (found == known.end()) continue;
        if (!facts) facts = encoded_command{words}.facts();
        if (facts->repeatable || facts->route == key_route::any) return;  // it changes no key
        if (facts->route != key_route::slot || facts->slot == key_slot(word)) need(found->second);
    }
}

void expiry_ledger::need(expiry& one) {
    one.is_needed = true;
    if (!needed_ || one.time < needed_->time) needed_ = one;
}

void expiry_ledger::follow(int database, std::string_view key, const expiry& what) {
    const auto size = key.size() + expiry_ledger_detail::bytes_of_entry;
    if (bytes_ + size > expiry_ledger_detail::most_bytes) {
        stop_following(what);
    } else if (databases_[database].insert_or_assign(std::string{key}, what).second) {
        bytes_ += size;
    }
}

void expiry_ledger::stop_following(const expiry& what) {
    if (!earliest_other_ || what.time < earliest_other_->time) earliest_other_ = what;
}

std::optional<expiry_ledger::expiry> expiry_ledger::take(std::string_view key) {
    keys& known = databases_[selected_];
    const auto found = known.find(key);
    if (found == known.end()) return std::nullopt;
    bytes_ -= key.size() + expiry_ledger_detail::bytes_of_entry;
    return known.extract(found).mapped();
}

void expiry_ledger::end(std::string_view key, bool needs_key) {
    auto ended = take(key);
    if (ended && needs_key) need(*ended);
    if (ended && ended->is_needed && outlived_) outlived_(*ended);
}

void expiry_ledger::visit_remaining(const listener& each) const {
    for (const auto& database : databases_) {
        for (const auto& key : database.second) each(key.second);
    }
}

}  // namespace valkeyxx::cli
