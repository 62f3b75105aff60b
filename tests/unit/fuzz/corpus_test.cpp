// Replays the inputs of tests/fuzz/corpus with the targets of the fuzzers.
#include <gtest/gtest.h>

#include <cstddef>
#include <exception>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "unit/fuzz/all_targets.hpp"

namespace valkeyxx::corpus_test {
namespace {

// In memory of exactly its size, so that a sanitizer sees a read behind it.
std::vector<char> input_of(std::string_view line) {
    std::string bytes;
    for (std::size_t at = 0; at < line.size(); ++at) {
        if (line[at] == '\\') {  // \xHH
            bytes += static_cast<char>(std::stoi(std::string{line.substr(at + 2, 2)}, nullptr, 16));
            at += 3;
        } else {
            bytes += line[at];
        }
    }
    return {bytes.begin(), bytes.end()};
}

TEST(corpus, each_target_has_a_file_and_each_file_a_target) {
    std::set<std::string> files;
    for (const auto& file : std::filesystem::directory_iterator{VALKEYXX_FUZZ_CORPUS}) {
        files.insert(file.path().stem().string());
    }
    std::set<std::string> names;
    for (const fuzz::target& target : fuzz::targets) names.emplace(target.name);
    EXPECT_EQ(files, names);
}

TEST(corpus, all_properties_hold_for_each_input) {
    for (const fuzz::target& target : fuzz::targets) {
        const std::string path = VALKEYXX_FUZZ_CORPUS "/" + std::string{target.name} + ".txt";
        std::ifstream file{path};
        int number = 0;
        for (std::string line; std::getline(file, line);) {
            ++number;
            const std::vector<char> input = input_of(line);
            try {
                target.run({input.data(), input.size()});
            } catch (const std::exception& finding) {
                ADD_FAILURE_AT(path.c_str(), number) << finding.what();
            }
        }
        EXPECT_GT(number, 0) << path;
    }
}

}  // namespace
}  // namespace valkeyxx::corpus_test
