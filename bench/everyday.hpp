// The commands of the scenarios `everyday_*`, and their expected replies.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "registry.hpp"
#include "service.hpp"

namespace valkeyxx::bench {

const std::initializer_list<std::string_view> everyday_scenarios{
    "everyday_get",     "everyday_script", "everyday_long_script", "everyday_set",
    "everyday_publish", "everyday_hmget",  "everyday_hgetall",     "everyday_transaction"};

class everyday {
  public:
    using words = std::initializer_list<std::string_view>;

    static constexpr std::chrono::hours expiry{24};
    static constexpr std::string_view expiry_in_seconds = "86400";
    static constexpr std::int64_t script_argument = 100;
    /// Counters start here, so that all replies to INCR have the same length.
    static constexpr std::int64_t first_count = 1'000'000'000;

    explicit everyday(const job& j) : keys_{j.keys}, kind_{j.what.everyday} {}

    /// A script as long as a small rate limiter, or one of 16 KiB. Both do the same.
    [[nodiscard]] std::string script_text() const {
        const std::size_t comment = kind_ == everyday_command::long_script ? 16384 : 400;
        return "--" + std::string(comment, '-') + "\nreturn {redis.call('STRLEN', KEYS[1]), tonumber(ARGV[1])}";
    }
    /// The number of replies to the commands of one operation.
    [[nodiscard]] std::size_t replies() const { return kind_ == everyday_command::transaction ? 4 : 1; }

    /// A key or channel that other scenarios do not read.
    class own_name {
      public:
        own_name(const keyspace& keys, std::uint32_t key, char first) {
            keys.key(key).copy(name_.data(), name_.size());
            name_[0] = first;
        }
        [[nodiscard]] std::string_view text() const { return {name_.data(), name_.size()}; }

      private:
        std::array<char, key_size> name_{};
    };
    [[nodiscard]] own_name written(std::uint32_t key) const { return {keys_, key, 'w'}; }
    [[nodiscard]] static own_name counter(const keyspace& keys, std::uint32_t key) { return {keys, key, 'c'}; }
    [[nodiscard]] service::hash hash(std::uint32_t key) const { return {keys_, key - key % 2}; }
    [[nodiscard]] std::string_view message(std::uint32_t key) const { return keys_.value(key).substr(0, 100); }

    /// For clients that take words: calls `send` with each command of one operation.
    template <class Send>
    void commands(std::uint32_t key, std::string_view digest, Send&& send) const {
        switch (kind_) {
            case everyday_command::none:
            case everyday_command::get:
                return send(words{"GET", keys_.key(key)});
            case everyday_command::script:
            case everyday_command::long_script:
                return send(words{"EVALSHA", digest, "1", keys_.key(key), "100"});
            case everyday_command::set:
                return send(words{"SET", written(key).text(), keys_.value(key), "EX", expiry_in_seconds});
            case everyday_command::publish:
                return send(words{"PUBLISH", keys_.key(key), message(key)});
            case everyday_command::hmget:
                return send(words{"HMGET", hash(key).name(), service::fields[0], service::fields[1]});
            case everyday_command::hgetall:
                return send(words{"HGETALL", hash(key).name()});
            case everyday_command::transaction:
                send(words{"MULTI"});
                send(words{"INCR", counter(keys_, key).text()});
                send(words{"EXPIRE", counter(keys_, key).text(), expiry_in_seconds});
                return send(words{"EXEC"});
        }
    }

    [[nodiscard]] static bool is_script_reply(std::int64_t length, std::int64_t argument) {
        return length == std::int64_t{service::value_size} && argument == script_argument;
    }
    [[nodiscard]] static bool is_transaction_reply(std::int64_t count, bool expires) {
        return count > first_count && expires;
    }
    [[nodiscard]] bool is_hmget_reply(std::uint32_t key, std::string_view first, std::string_view second) const {
        const service::hash read = hash(key);
        return first == read.value(0) && second == read.value(1);
    }
    template <class Map>
    [[nodiscard]] bool is_hgetall_reply(std::uint32_t key, const Map& all) const {
        const service::hash read = hash(key);
        return all.size() == service::fields.size() &&
               std::ranges::all_of(all, [&read](const auto& one) { return read.holds(one.first, one.second); });
    }

    /// For clients without types: whether the strings and integers of an operation's last reply are right.
    template <class Strings, class Integers>
    [[nodiscard]] bool is_reply(std::uint32_t key, const Strings& texts, const Integers& numbers) const {
        switch (kind_) {
            case everyday_command::none:
            case everyday_command::get:
                return texts.size() == 1 && keys_.holds(key, std::string_view{texts[0]});
            case everyday_command::script:
            case everyday_command::long_script:
                return numbers.size() == 2 && is_script_reply(numbers[0], numbers[1]);
            case everyday_command::set:
                return texts.size() == 1 && texts[0] == "OK";
            case everyday_command::publish:
                return numbers.size() == 1 && numbers[0] == 0;
            case everyday_command::hmget:
                return texts.size() == 2 && is_hmget_reply(key, texts[0], texts[1]);
            case everyday_command::hgetall:
                return texts.size() == 2 * service::fields.size() && are_fields(hash(key), texts);
            case everyday_command::transaction:
                return numbers.size() == 2 && is_transaction_reply(numbers[0], numbers[1] == 1);
        }
        return false;
    }

  private:
    template <class Strings>
    static bool are_fields(const service::hash& read, const Strings& texts) {
        for (std::size_t i = 0; i < texts.size(); i += 2) {
            if (!read.holds(texts[i], texts[i + 1])) return false;
        }
        return true;
    }

    const keyspace& keys_;
    everyday_command kind_;
};

}  // namespace valkeyxx::bench
