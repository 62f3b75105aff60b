// What pipe and the prompt say about their input, however a run ends.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/pipe/expiry_guard.hpp"
#include "cli/pipe/line_doubt.hpp"

namespace valkeyxx::cli {

/// @param commands  how many have run
inline std::vector<std::string> input_warnings(const expiry_guard& expiries,
                                               const std::map<line_doubt, std::uint64_t>& doubts,
                                               std::uint64_t commands) {
    auto all = expiries.warnings();
    for (const auto& [doubt, line] : doubts) {
        // If no command has run, this one may explain why. The others are about lines that were sent.
        if (commands != 0 || doubt == line_doubt::typographic) all.push_back(sentence_of(doubt, line));
    }
    return all;
}

}  // namespace valkeyxx::cli
