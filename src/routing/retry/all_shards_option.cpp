#include "routing/retry/all_shards_option.hpp"

#include <cassert>
#include <cstddef>

#include "command_core/module_table.hpp"
#include "resp/request_words.hpp"

namespace valkeyxx::routing {
namespace {

constexpr std::string_view all_shards_word = "$9\r\nALLSHARDS\r\n";

}  // namespace

// RediSearch says "Unknown argument `ALLSHARDS` at position 4 for <main>". Kvrocks does not name the word.
bool refuses_all_shards(const command_facts& command, std::string_view request, std::string_view error) noexcept {
    if (command.info->id != module_id("FT.SEARCH") || !request.ends_with(all_shards_word)) return false;
    return (error.contains("ALLSHARDS") && error.contains("argument")) || error == "ERR syntax error";
}

std::string without_all_shards(std::string_view request) {
    assert(request.ends_with(all_shards_word));
    request.remove_suffix(all_shards_word.size());
    std::size_t at = 0;
    const auto words = resp::read_header(request, at);
    return ('*' + std::to_string(words - 1)).append("\r\n").append(request.substr(at));
}

}  // namespace valkeyxx::routing
