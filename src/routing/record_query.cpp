#include "routing/record_query.hpp"

#include <utility>

#include "resp/encoder.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {

std::string record_query_with(std::string_view prefix, std::string_view request, bool has_eval_ro, bool may_be_proxy) {
    auto words = words_of(request);  // EVAL_RO script 1 record key
    const std::string record = std::string{prefix}.append(words[3].substr(usual_once_prefix.size()));
    words[3] = record;
    if (!has_eval_ro || may_be_proxy) words[0] = "EVAL";
    if (may_be_proxy) {
        words[2] = "2";
        std::swap(words[3], words[4]);
    }
    std::string made;
    resp::append_command(made, words);
    return made;
}

}  // namespace valkeyxx::routing
