// How the client has to send a request. Internal.
#pragma once

#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

enum class handling : std::uint8_t {
    ordinary,      ///< on the shared connection
    binds,         ///< changes or needs the state of its connection (WATCH, SELECT, WAIT): only in a session
    breaks,        ///< does not have exactly one reply (SUBSCRIBE, MONITOR): not allowed as a command
    names_slot,    ///< has a slot, but no key, so that no server redirects it (CLUSTER COUNTKEYSINSLOT)
    refreshes,     ///< is not sent, but waits for a refresh of the topology
    once,          ///< takes effect once, however often it is sent
    named_once,    ///< the same; the name that the user has chosen follows the command, as another request
    blocks,        ///< may block at the server: on an exclusive connection
    script,        ///< EVALSHA, which is sent as EVAL with the text if the server may lack the script
    once_script,   ///< the call of the script that runs such a command
    once_record,   ///< reads the record of such a command; the client puts its own prefix into the key
    transaction,   ///< MULTI, the commands and EXEC; only the last reply counts
    without_keys,  ///< a command for any number of keys that has none: the client answers it
    cached,        ///< the reply may come from the client-side cache, and is stored there
    uncacheable,   ///< marked as cached, but cannot be cached: rejected
    moved_from,    ///< the object has no request any more: rejected
};

}  // namespace valkeyxx
