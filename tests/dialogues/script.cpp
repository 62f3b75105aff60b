#include "dialogues/script.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace valkeyxx::dialogues {
namespace {

// Splits at spaces outside of double quotes. Brackets and braces end a word. Quotes stay in the words.
std::vector<std::string> words_of(std::string_view line) {
    std::vector<std::string> words;
    std::string word;
    const auto end_word = [&] {
        if (!word.empty()) words.push_back(std::exchange(word, {}));
    };
    bool quoted = false;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char letter = line[i];
        if (!quoted && (letter == ' ' || letter == ']' || letter == '}')) end_word();
        if (quoted || letter != ' ') word += letter;
        if (letter == '\\' && i + 1 < line.size()) word += line[++i];
        if (letter == '"') quoted = !quoted;
        if (!quoted && std::string_view{"[]{}"}.find(letter) != std::string_view::npos) end_word();
    }
    end_word();
    return words;
}

// A line that begins with a space continues the one before it.
std::vector<step> read_steps(const std::filesystem::path& file) {
    std::ifstream in{file};
    if (!in) throw std::runtime_error{"cannot read " + file.string()};
    std::vector<step> steps;
    int number = 0;
    for (std::string line; std::getline(in, line);) {
        ++number;
        if (line.empty() || line.starts_with('#')) continue;
        if (!line.starts_with(' ') || steps.empty()) {
            steps.push_back({.place = file.filename().string() + ":" + std::to_string(number), .words = {}});
        }
        for (std::string& word : words_of(line)) steps.back().words.push_back(std::move(word));
    }
    return steps;
}

// "== cluster resp3 resp2 : the title" gives one dialogue for each protocol.
std::vector<dialogue> read_heading(const step& heading, const std::string& file) {
    static const std::map<std::string, deployment> kinds{
        {"single", deployment::single}, {"cluster", deployment::cluster}, {"sentinel", deployment::sentinel}};
    static const std::map<std::string, versions> servers{{"valkey-8.0.1", versions::valkey_8_0_1},
                                                         {"since-7.2", versions::since_7_2},
                                                         {"before-7.2", versions::before_7_2}};
    dialogue common;
    std::vector<int> protocols;
    auto word = heading.words.begin() + 1;
    for (; word != heading.words.end() && *word != ":"; ++word) {
        if (kinds.contains(*word)) {
            common.kind = kinds.at(*word);
        } else if (servers.contains(*word)) {
            common.servers = servers.at(*word);
        } else if (*word == "resp2" || *word == "resp3") {
            protocols.push_back(word->back() - '0');
        } else {
            throw std::runtime_error{heading.place + ": unknown word " + *word};
        }
    }
    if (protocols.empty() || heading.words.end() - word < 2) {
        throw std::runtime_error{heading.place + ": a heading needs a protocol and a title"};
    }
    common.name = file;
    while (++word != heading.words.end()) common.name += "_" + *word;
    std::erase_if(common.name, [](unsigned char letter) { return letter != '_' && std::isalnum(letter) == 0; });
    std::vector<dialogue> each;
    for (const int protocol : protocols) {
        each.push_back(common);
        each.back().protocol = protocol;
        each.back().name += "_resp" + std::to_string(protocol);
    }
    return each;
}

}  // namespace

std::vector<dialogue> read_dialogues() {
    const std::filesystem::path folder{VALKEYXX_DIALOGUE_SCRIPTS};
    const std::set<std::filesystem::path> files{std::filesystem::directory_iterator{folder}, {}};
    std::vector<dialogue> all;
    for (const auto& file : files) {
        std::size_t current = all.size();  // the first dialogue of the last heading
        for (const step& line : read_steps(file)) {
            if (!line.words.empty() && line.words[0] == "==") {
                current = all.size();
                for (dialogue& each : read_heading(line, file.stem().string())) all.push_back(std::move(each));
            } else if (current == all.size() || line.words.empty()) {
                throw std::runtime_error{line.place + ": expected a heading"};
            } else {
                for (std::size_t i = current; i < all.size(); ++i) all[i].steps.push_back(line);
            }
        }
    }
    const bool idle = std::any_of(all.begin(), all.end(), [](const dialogue& each) { return each.steps.empty(); });
    if (all.empty() || idle) throw std::runtime_error{folder.string() + " has no dialogues, or an empty one"};
    return all;
}

}  // namespace valkeyxx::dialogues
