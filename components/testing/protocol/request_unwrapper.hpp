// Finds the commands of the application in a request. The client sends scripts by their digest, and exactly-once writes
// as arguments of a script, in the format that src/features/exactly_once/once_script.hpp describes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <valkeyxx/testing/command_pattern.hpp>

namespace valkeyxx::testing {

struct unwrapped_request {
    enum class wrapping : std::uint8_t {
        none,
        once,            ///< one exactly-once command
        once_group,      ///< exactly-once commands of a pipeline or transaction
        unknown_script,  ///< an exactly-once call of a script whose text has not come yet; there are no commands
    };

    wrapping was = wrapping::none;
    std::vector<command_words> commands;  ///< EVALSHA is EVAL here, if the script is known
    std::string identity{};               ///< of an exactly-once request: the same in each attempt
};

/// Remembers the scripts that it sees, as a server does.
class request_unwrapper {
  public:
    /// Requires at least one word.
    unwrapped_request unwrap(command_words request);

  private:
    std::map<std::string, std::string> scripts_;  // by their digest
};

}  // namespace valkeyxx::testing
