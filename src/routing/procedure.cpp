#include "routing/procedure.hpp"

#include <cstddef>
#include <utility>

#include "command_core/digest.hpp"
#include "command_core/script_request.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {
namespace {

bool is_script_digest(std::string_view word) noexcept {
    return word.size() == script_digest_size &&
           word.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos;
}

// Servers allow only these characters, but any length.
bool is_function_name(std::string_view word) noexcept {
    constexpr std::size_t longest_reported = 256;
    constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    return word.size() <= longest_reported && word.find_first_not_of(allowed) == std::string_view::npos;
}

std::string procedure_of_one(command_id id, std::string_view request) {
    const bool by_text = id == command_id::eval || id == command_id::eval_ro;
    const bool by_digest = id == command_id::evalsha || id == command_id::evalsha_ro;
    const bool by_name = id == command_id::fcall || id == command_id::fcall_ro;
    if (!by_text && !by_digest && !by_name) return {};
    const auto words = words_of(request);
    if (words.size() < 2) return {};
    if (by_text) return sha1_of(words[1]);
    const bool is_valid = by_digest ? is_script_digest(words[1]) : is_function_name(words[1]);
    return is_valid ? std::string{words[1]} : std::string{};
}

std::string procedure_of_transaction(std::string_view transaction) {
    std::string common;
    for (const std::string_view queued : queued_in(transaction)) {
        const listed_command* const known = listed(words_of(queued));
        if (known == nullptr) return {};
        std::string own = procedure_of_one(known->id, queued);
        if (own.empty() || (!common.empty() && own != common)) return {};
        common = std::move(own);
    }
    return common;
}

}  // namespace

std::string procedure_of(const command_facts& facts, std::string_view request) {
    if (facts.how == handling::moved_from) return {};
    if (facts.how == handling::uncacheable) return {};  // it is refused, and its bytes may be of either form
    if (facts.how == handling::script) return std::string{script_named_in(request)};
    if (facts.how == handling::transaction) return procedure_of_transaction(request);
    return procedure_of_one(facts.info->id, request);
}

}  // namespace valkeyxx::routing
