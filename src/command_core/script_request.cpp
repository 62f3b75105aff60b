#include "command_core/script_request.hpp"

#include "resp/encoder.hpp"
#include "resp/request_words.hpp"

namespace valkeyxx {
namespace {

// Replaces the first two words. The name keeps its suffix, which it may have in lower case.
std::string with_beginning(std::string_view request, std::string name, std::string_view script) {
    std::size_t at = 0;
    const std::size_t count = resp::read_header(request, at);
    if (resp::read_word(request, at).contains('_')) name += "_RO";
    resp::read_word(request, at);
    const std::string_view rest = request.substr(at);
    std::string other(
        resp::count_size(count) + resp::bulk_size(name.size()) + resp::bulk_size(script.size()) + rest.size(), '\0');
    char* const after_name = resp::put_bulk(resp::put_count(other.data(), '*', count), name);
    rest.copy(resp::put_bulk(after_name, script), rest.size());
    return other;
}

}  // namespace

std::string as_eval(std::string_view request, std::string_view text) {
    return with_beginning(request, "EVAL", text);
}

std::string as_eval_in_brief(std::string_view request, std::string_view text) {
    return as_eval(request, text.substr(0, std::string_view{"#!"}.size()));
}

std::string as_evalsha(std::string_view request, std::string_view digest) {
    return with_beginning(request, "EVALSHA", digest);
}

std::string_view script_named_in(std::string_view request) {
    std::size_t at = 0;
    resp::read_header(request, at);
    resp::read_word(request, at);
    return resp::read_word(request, at);
}

}  // namespace valkeyxx
