// hiredis as the baseline: a connection to each server, and its replies as the types that valkeyxx returns.
#pragma once

#include <hiredis/hiredis.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/commands/streams.hpp>

#include "harness.hpp"
#include "wide/samples.hpp"

namespace valkeyxx::bench::wide {

/// A connection.
class link {
  public:
    using words = std::initializer_list<std::string_view>;
    struct freeing {
        void operator()(redisContext* c) const { redisFree(c); }
        void operator()(redisReply* r) const { freeReplyObject(r); }
    };
    using reply = std::unique_ptr<redisReply, freeing>;

    /// @param authority  the file of the certificate for TLS; empty: without TLS
    link(std::uint16_t port, const std::string& authority);
    static bool has_tls();

    /// Queues a command.
    void append(words first, texts more = {});
    void append(words first, std::span<const text_pair> more);
    void flush();
    /// The next reply, which is no error. Sends what is queued if it has to wait.
    reply next();
    reply ask(words command) {
        append(command);
        return next();
    }

  private:
    void add(std::string_view word) {
        bytes_.push_back(word.data());
        sizes_.push_back(word.size());
    }
    void queue();

    std::unique_ptr<redisContext, freeing> context_;
    std::vector<const char*> bytes_;
    std::vector<std::size_t> sizes_;
};

inline std::string_view text_of(const redisReply& r) {
    if (r.type != REDIS_REPLY_STRING && r.type != REDIS_REPLY_STATUS) die("hiredis has a reply that is no text");
    return {r.str, static_cast<std::size_t>(r.len)};
}

inline std::span<redisReply* const> elements_of(const redisReply& r) {
    if (r.type != REDIS_REPLY_ARRAY) die("hiredis has a reply that is no array");
    return {r.element, r.elements};
}

template <class T>
T converted(const redisReply& r);

/// For a container. In RESP2, the two halves of a pair are elements of their own.
template <class T>
T converted_elements(const redisReply& r) {
    using item = T::value_type;
    constexpr bool has_pairs = requires { typename item::second_type; };
    const auto elements = elements_of(r);
    T all;
    all.reserve(elements.size() / (has_pairs ? 2 : 1));
    const auto add = [&all]<class... Parts>(Parts&&... parts) {
        if constexpr (requires { typename T::key_type; }) {
            all.emplace(std::forward<Parts>(parts)...);
        } else {
            all.emplace_back(std::forward<Parts>(parts)...);
        }
    };
    if constexpr (has_pairs) {
        for (std::size_t i = 0; i + 1 < elements.size(); i += 2)
            add(text_of(*elements[i]), converted<typename item::second_type>(*elements[i + 1]));
    } else if constexpr (std::same_as<item, std::string>) {
        for (const redisReply* const one : elements) add(text_of(*one));
    } else {
        for (const redisReply* const one : elements) add(converted<item>(*one));
    }
    return all;
}

template <class T>
T converted(const redisReply& r) {
    if constexpr (std::same_as<T, bool>) {
        return r.type == REDIS_REPLY_INTEGER ? r.integer == 1 : text_of(r) == "OK";
    } else if constexpr (std::same_as<T, std::int64_t>) {
        if (r.type != REDIS_REPLY_INTEGER) die("hiredis has a reply that is no integer");
        return r.integer;
    } else if constexpr (std::same_as<T, double>) {
        const std::string_view text = text_of(r);
        double number = 0;
        if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc{})
            die("hiredis has a reply that is no number");
        return number;
    } else if constexpr (std::same_as<T, std::string>) {
        return T{text_of(r)};
    } else if constexpr (std::same_as<T, std::optional<std::string>>) {
        return r.type == REDIS_REPLY_NIL ? T{} : T{std::in_place, text_of(r)};
    } else if constexpr (std::same_as<T, commands::stream_entry>) {
        const auto parts = elements_of(r);
        if (parts.size() != 2) die("hiredis has a reply that is no entry of a stream");
        return {.id = converted<std::string>(*parts[0]), .fields = converted<decltype(T::fields)>(*parts[1])};
    } else {
        return converted_elements<T>(r);
    }
}

}  // namespace valkeyxx::bench::wide
