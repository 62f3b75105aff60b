// What a command sends, and what it makes of a reply.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "routing/request_text.hpp"
#include "support/thrown.hpp"
#include "support/wire.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/hinted_reply.hpp>

namespace valkeyxx::testing {

/// The words of the request, separated by spaces. One that has a space itself stands in <>.
template <class R>
std::string sent(const command<R>& c) {
    std::string all;
    for (const std::string_view word : routing::words_of(c.encoded().bytes())) {
        if (!all.empty()) all += ' ';
        all += word.find(' ') == std::string_view::npos ? std::string{word} : '<' + std::string{word} + '>';
    }
    return all;
}

template <class R>
result<R> answered(const command<R>& c, std::string_view wire) {
    return detail::decode_with<R>(reply_from(wire), detail::hint_for(c));
}

/// The map of RESP3 with the same elements as an array.
inline std::string as_map(const std::string& array) {
    return '%' + std::to_string(std::stoi(array.substr(1)) / 2) + array.substr(array.find('\r'));
}

}  // namespace valkeyxx::testing

#define VALKEYXX_EXPECT_REFUSED(...) EXPECT_EQ(thrown_by([&] { return __VA_ARGS__; }), errc::invalid_argument)
