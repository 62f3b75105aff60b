// One way into the library for all the load: whichever client stands behind it, and however it waits.
#pragma once

#include <memory>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::chaos {

using commands_of_a_call = std::vector<command<value>>;
using replies_of_a_call = std::vector<result<value>>;

class face {
  public:
    face() = default;
    face(const face&) = delete;
    face& operator=(const face&) = delete;
    virtual ~face() = default;

    /// A single command as such, several as a pipeline. One result for each.
    virtual replies_of_a_call run(const commands_of_a_call& all) = 0;
    /// As one transaction. @param in_session  on a connection of its own, if the client has sessions
    virtual replies_of_a_call run_together(const commands_of_a_call& all, bool in_session) = 0;
    /// As run() or run_together(), and one replica has to confirm it.
    virtual replies_of_a_call run_confirmed(const commands_of_a_call& all, bool as_transaction) = 0;
    virtual result<value> run_on(const command<value>& one, const target& to) = 0;
    [[nodiscard]] virtual read_stats reads() const = 0;
    /// Ends all calls, also those of other threads.
    virtual void close() = 0;
};

enum class face_kind : std::uint8_t { waiting_cluster, async_cluster, waiting_client, async_client };

std::unique_ptr<face> make_face(face_kind kind, const config& settings);

}  // namespace valkeyxx::chaos
