// Reads the files of dialogues. README.md describes their language.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace valkeyxx::dialogues {

enum class deployment : std::uint8_t { single, cluster, sentinel };

/// The real servers that must answer as the dialogue says.
enum class versions : std::uint8_t { any_valkey, valkey_8_0_1, since_7_2, before_7_2 };

struct step {
    std::string place;  ///< "lists.txt:12"
    std::vector<std::string> words;
};

/// One dialogue in one protocol.
struct dialogue {
    std::string name;  ///< of file, title and protocol: "lists_a_waiter_is_served_resp3"
    deployment kind = deployment::single;
    versions servers = versions::any_valkey;
    int protocol = 3;
    std::vector<step> steps;
};

/// Those of all files in scripts/, by the names of the files. Throws std::runtime_error if one is malformed.
std::vector<dialogue> read_dialogues();

}  // namespace valkeyxx::dialogues
