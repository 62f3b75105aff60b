// Runs a check and prints its result as one line, which client_program.py reads: NAME, VERDICT and a text, between
// tabs.
#pragma once

#include <algorithm>
#include <exception>
#include <functional>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace networks {

/// Throws what report() calls `wrong`.
inline void require(bool holds, const std::string& otherwise) {
    if (!holds) throw std::runtime_error{otherwise};
}

/// The verdicts: `ok`; `error` if the client has reported one; `not-run` if that error says that nothing has run;
/// `wrong` if a reply or the stored data is not what it should be. `check` returns the text for `ok`.
inline void report(std::string_view name, const std::function<std::string()>& check) {
    std::string_view verdict = "ok";
    std::string text;
    try {
        text = check();
    } catch (const valkeyxx::exception& failure) {
        verdict = failure.error().executed() == valkeyxx::executed::no ? "not-run" : "error";
        text = failure.what();
    } catch (const std::exception& failure) {
        verdict = "wrong";
        text = failure.what();
    }
    std::ranges::replace(text, '\n', ' ');
    std::cout << name << '\t' << verdict << '\t' << text << '\n' << std::flush;
}

}  // namespace networks
