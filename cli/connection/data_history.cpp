#include "cli/connection/data_history.hpp"

namespace valkeyxx::cli {

kinship kinship_of(const data_history& replica, const data_history& primary) {
    if (replica.id.empty() || primary.id.empty()) return kinship::unknown;
    const auto with_id = [&](const std::string& id) {
        if (id.find_first_not_of('0') == std::string::npos) return kinship::foreign;  // zeros stand for no ID
        if (id == primary.id) return kinship::copy;
        if (id != primary.former_id) return kinship::foreign;
        return replica.offset < primary.fork_at ? kinship::copy : kinship::overtaken;
    };
    const kinship found = with_id(replica.id);
    // Its former ID describes its data only while nothing has been written under the new one.
    return found == kinship::foreign && replica.offset < replica.fork_at ? with_id(replica.former_id) : found;
}

}  // namespace valkeyxx::cli
