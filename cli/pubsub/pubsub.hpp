// valkeyxx pubsub: subscribes to channels, patterns, shard channels and keyspace notifications, and publishes messages.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include <CLI/App.hpp>

#include <valkeyxx/subscriber.hpp>

#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli {

class pubsub {
  public:
    /// Adds the subcommand, with its own, to the program.
    explicit pubsub(CLI::App& program);
    pubsub(const pubsub&) = delete;  // CLI11 keeps pointers to the members
    pubsub& operator=(const pubsub&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Publishes, or prints messages until Ctrl-C or until the requested number has arrived. Returns the exit code: 1
    /// if a subscription was refused. Throws like exec::run.
    [[nodiscard]] int run() const;

  private:
    CLI::App& add(const std::string& name, const std::string& help, const std::string& of);
    CLI::App& add_publisher(const std::string& name, const std::string& help);
    [[nodiscard]] config settings() const;
    [[nodiscard]] int publish() const;
    [[nodiscard]] int listen() const;
    void subscribe(subscriber& feed) const;

    CLI::App& app_;
    std::map<const CLI::App*, connection_options> connections_{};  // before the subcommands, which fill it
    CLI::App& sub_;
    CLI::App& psub_;
    CLI::App& ssub_;
    CLI::App& keyspace_;
    CLI::App& pub_;
    CLI::App& spub_;
    bool json_ = false;
    std::size_t count_ = 0;
    std::vector<std::string> names_;
    std::string channel_;
    std::string message_;
};

}  // namespace valkeyxx::cli
