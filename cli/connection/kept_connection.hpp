// The one connection on which a prompt runs its commands for a single server, so that WAIT counts for their writes.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include <valkeyxx/client.hpp>
#include <valkeyxx/observer.hpp>
#include <valkeyxx/session.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx::cli {

/// A session that is replaced when it is lost, or when its server no longer takes the commands. If it has carried
/// writes, WAIT fails from then on: no later command proves that replicas have them. Not thread-safe.
///
/// A parameter `server` is the client of a single server. It makes the next session, if one is needed.
class kept_connection {
  public:
    kept_connection();

    /// Must observe each `server`.
    [[nodiscard]] std::shared_ptr<observer> watcher() const;
    /// Call this before a `server` with other settings is used. Sessions keep the owner of their client alive.
    void adopt(std::weak_ptr<void> owner, config settings);

    result<value> run(client& server, std::span<const std::string_view> words, const command<value>& c);
    result<pipeline_result> run(client& server, const transaction& t);
    /// For WAIT and WAITAOF.
    result<value> wait(client& server, const command<value>& c);
    /// Runs a command such as SELECT, whose effect later sessions get from the settings of their client.
    void apply(const command<value>& setting);

    /// The session of the last command, which must have succeeded, and its server.
    [[nodiscard]] std::shared_ptr<session> current() const { return {line_, &line_->on}; }
    [[nodiscard]] const endpoint& node() const { return settings_.seeds.front(); }
    /// A write may have run without run(). @param on  its session; nullptr: it had none, or that may have ended
    void note_write(const session* on);
    /// The next command gets a new session.
    void drop();

  private:
    class read_watch;
    struct line {
        std::shared_ptr<void> owner;  // first, since the session must end before its client
        session on;
        bool has_writes = false;
    };

    template <class Call>
    auto run_in_new_session(client& server, const Call& call);
    template <class Call>
    auto run_call(client& server, const Call& call, bool is_repeatable);
    void note_command(std::span<const std::string_view> words, const result<value>& reply);

    std::shared_ptr<read_watch> watch_;
    std::weak_ptr<void> owner_;
    config settings_;
    std::shared_ptr<line> line_;
    bool has_lost_writes_ = false;  // on connections that WAIT cannot reach
};

}  // namespace valkeyxx::cli
