#include "routing/nodes/shortage.hpp"

namespace valkeyxx::routing {

shortage shortage_in(std::error_code failure) noexcept {
    const bool is_lack =
        failure == std::errc::too_many_files_open || failure == std::errc::too_many_files_open_in_system;
    return is_lack ? shortage::descriptors : shortage::none;
}

// In a cluster, the sentence goes on with "+ cluster connections".
shortage shortage_in_refusal(std::string_view text) noexcept {
    return text.contains("ERR max number of clients") ? shortage::clients : shortage::none;
}

shortage shortage_in_tls(std::error_code failure) noexcept {
    const bool is_closed = failure == std::errc::connection_reset || failure == std::errc::broken_pipe;
    return is_closed ? shortage::clients : shortage::none;
}

error without_descriptor(std::error_code failure) {
    return {errc::cannot_connect, failure.message() +
                                      ", and the client has no idle connection to close: raise the limit (ulimit -n), "
                                      "or lower config::max_exclusive_connections"};
}

}  // namespace valkeyxx::routing
