// What released libraries have stored (record_data.cpp), as the commands that store it again.
#pragma once

#include <algorithm>
#include <iterator>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/cluster.hpp>

namespace valkeyxx::testing {

struct recording {
    std::string_view release;
    std::string_view subject;
    std::vector<std::vector<std::string_view>> commands;

    /// The words after the key, in the first command for it.
    [[nodiscard]] std::vector<std::string_view> words_of(std::string_view key) const {
        for (const auto& words : commands) {
            if (words.at(1) == key) return {words.begin() + 2, words.end()};
        }
        throw std::out_of_range{"the recording of " + std::string{subject} + " has no key " + std::string{key}};
    }

    [[nodiscard]] std::string_view text_of(std::string_view key) const { return words_of(key).at(0); }

    void store_in(cluster& servers) const {
        for (const auto& words : commands) servers.execute(command<void>{encoded_command{words}});
    }

    /// GoogleTest names a parameter with this.
    friend std::ostream& operator<<(std::ostream& out, const recording& one) { return out << one.release; }
};

/// One for each release that has the subject. GoogleTest fails a suite that gets none.
inline std::vector<recording> recordings_of(std::string_view subject) {
    using namespace std::string_view_literals;
    static const std::vector<recording> all{
#include "compatibility/releases/data.inc"
    };
    std::vector<recording> found;
    std::ranges::copy_if(all, std::back_inserter(found), [&](const recording& one) { return one.subject == subject; });
    return found;
}

}  // namespace valkeyxx::testing
