#include "routing/borrowed_value.hpp"

#include <string>

#include "command_core/script_request.hpp"
#include "command_core/table.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx {

// Routing reads only the name and the key of such a command, and never takes it apart.
void encoded_command::borrow(std::size_t word, std::string_view bytes) {
    const std::string_view request = this->bytes();
    const bool is_simple_write = facts_.how == handling::ordinary && facts_.info->has(command_flags::write) &&
                                 routing::only_key_of(*facts_.info, request);
    const auto words = routing::words_of(request);
    if (!is_simple_write || has_memory_ != 0 || word <= facts_.info->words || word >= words.size() ||
        !words[word].empty()) {
        throw exception{error{errc::invalid_argument,
                              name() + ": only a value after the key of a known write with one key can be borrowed; "
                                       "pass this argument without `borrowed`"}};
    }
    const detail::caller_memory with{
        .value = bytes,
        .at = static_cast<std::size_t>(words[word].data() - request.data()) - resp::count_size(0),
        .added = resp::bulk_size(bytes.size()) - resp::bulk_size(0)};
    set_bytes(request, &with);
}

std::string_view detail::whole_request(std::string_view request, const caller_memory* memory, std::string& room) {
    if (memory != nullptr && memory->script) return room = as_eval(request, memory->script.text());
    if (memory == nullptr || memory->value.empty()) return request;
    const routing::around_value parts{request, *memory};
    room.reserve(request.size() + memory->added);
    return room.assign(parts.head()).append(parts.header()).append(memory->value).append(parts.tail());
}

}  // namespace valkeyxx
