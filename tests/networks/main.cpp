// The client's side of `make soak ONLY=networks`; see README.md. Its exit code does not depend on the results that it
// prints.
#include <algorithm>
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "modes.hpp"

int main(int argc, char** argv) try {
    const std::vector<std::string> words{argv + 1, argv + argc};
    if (words.size() == 3 && words[0] == "tour") {
        networks::tour(words[1], words[2]);
    } else if (words.size() >= 2 && words[0] == "load") {
        const auto given = [&](const char* option) { return std::ranges::find(words, option) != words.end(); };
        networks::load(words[1],
                       {.subscriber = !given("--no-subscriber"), .failures_allowed = given("--calls-may-fail")});
    } else {
        std::cerr << "usage: valkeyxx_networks tour URL PREFIX | load URL [--no-subscriber] [--calls-may-fail]\n";
        return 2;
    }
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
