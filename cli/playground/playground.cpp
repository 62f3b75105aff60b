// valkeyxx playground: a temporary cluster, or servers with sentinels, on this machine.
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <vector>

#include <valkeyxx/config.hpp>
#include <valkeyxx/print.hpp>

#include "cli/common/file_limit.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/playground/control_socket.hpp"
#include "cli/playground/fault_service.hpp"

namespace valkeyxx::cli::playground {

namespace {

std::uint16_t playground_port_from_environment() {
    const char* const url = std::getenv("VALKEY_URL");  // NOLINT(concurrency-mt-unsafe): there is one thread
    if (const auto named = parse_url(url != nullptr ? url : ""); named && !named->seeds.empty()) {
        const endpoint& first = named->seeds.front();
        if (first.host == "127.0.0.1" || first.host == "localhost") return first.port;
    }
    throw std::invalid_argument{"name the playground: set VALKEY_URL to its URL, or give its first port with --port"};
}

}  // namespace

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& program);

    /// Runs the servers as run_playground() does, or sends a fault to a playground that runs.
    [[nodiscard]] int run() const override;

  private:
    int primaries_ = 3;
    int replicas_ = 1;
    bool sentinel_ = false;
    bool proxies_ = false;
    std::uint16_t port_ = 0;
    std::vector<std::string> fault_;
};

subcommand::subcommand(CLI::App& program)
    : subcommand_base{program, "playground", "Run a temporary cluster on this machine until Ctrl-C"} {
    auto* shards =
        app_.add_option("--primaries", primaries_, "Number of shards")->capture_default_str()->check(CLI::Range{1, 30});
    app_.add_option("--replicas", replicas_, "Number of replicas of each shard")
        ->capture_default_str()
        ->check(CLI::Range{0, 5});
    app_.add_flag("--sentinel", sentinel_, "Run one primary with its replicas and three sentinels instead of a cluster")
        ->excludes(shards);
    app_.add_option("-p,--port", port_,
                    "Port of the first node, which those of the others follow. Without it, free ones")
        ->type_name("PORT")
        ->check(CLI::Range{1024, 65535});
    app_.add_flag("--proxies", proxies_, "Put a proxy before each node, for the faults of the network");
    app_.add_option("FAULT", fault_, "Start nothing, but break the playground that --port or VALKEY_URL names")
        ->excludes("--primaries", "--replicas", "--sentinel", "--proxies");
    app_.footer(
        "Prints one line when all servers are ready: URL valkey://... or URL valkey+sentinel://... Requires the "
        "package valkey-server or valkey-tools.\n\n" +
        fault_help() + "Example: valkeyxx playground --port 7000 kill-primary user:1");
}

int subcommand::run() const {
    if (fault_.empty()) {
        raise_file_limit();  // a proxy has two descriptors for each connection
        run_playground({.sentinel = sentinel_,
                        .shards = primaries_,
                        .replicas = replicas_,
                        .first_port = port_,
                        .proxies = proxies_});
    } else if (fault_.front() == "help") {
        write_result(fault_help());
    } else {
        check_fault(fault_);
        const std::uint16_t port = port_ != 0 ? port_ : playground_port_from_environment();
        write_result(to_line(ask_playground(port, fault_)) + "\n");
    }
    return 0;
}

}  // namespace valkeyxx::cli::playground

valkeyxx::cli::subcommand_ptr valkeyxx::cli::add_playground(CLI::App& program) {
    return std::make_unique<playground::subcommand>(program);
}
