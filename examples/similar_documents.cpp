// Finds the documents that are most similar to a question, in a vector set of Redis 8.
//   similar_documents redis://127.0.0.1:6379 "how to bake a bread"
#include <cstddef>
#include <exception>
#include <iostream>
#include <string_view>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/modules/vector_sets.hpp>
#include <valkeyxx/slot.hpp>

namespace cmd = valkeyxx::commands;

namespace {
// Counts groups of three letters by their hash. With a language model's embedding, the search is by meaning.
std::vector<float> embed(std::string_view text) {
    std::vector<float> counts(512);
    for (std::size_t i = 0; i < text.size(); ++i) ++counts[valkeyxx::key_slot(text.substr(i, 3)) % counts.size()];
    return counts;
}
}  // namespace

int main(int argc, char** argv) try {
    if (argc != 3) {
        std::cerr << "usage: similar_documents URL QUESTION\n";
        return 2;
    }
    valkeyxx::client client{argv[1]};
    for (const char* text : {"how to bake bread", "repairing bicycles", "bread with olives", "the moons of Jupiter"}) {
        client.execute(cmd::vadd("documents", text, embed(text)));
    }
    for (const auto& [text, score] : client.execute(cmd::vsim("documents", embed(argv[2]), {.count = 2}))) {
        std::cout << text << " (" << score << ")\n";
    }
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
