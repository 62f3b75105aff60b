// Runs servers until a signal arrives.
#include "valkeyxx_cli/playground/playground.hpp"

#include <signal.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "valkeyxx_cli/output/show.hpp"

namespace valkeyxx::cli {

playground::playground(CLI::App& program)
    : app_{*program.add_subcommand("playground", "Run a temporary cluster on this machine until Ctrl-C")} {
    auto* shards =
        app_.add_option("--primaries", primaries_, "Number of shards")->capture_default_str()->check(CLI::Range{1, 30});
    app_.add_option("--replicas", replicas_, "Number of replicas of each shard")
        ->capture_default_str()
        ->check(CLI::Range{0, 5});
    app_.add_flag("--sentinel", sentinel_, "Run one primary with its replicas and three sentinels instead of a cluster")
        ->excludes(shards);
    app_.footer(
        "Prints one line when all servers are ready: URL valkey://... or URL valkey+sentinel://... Requires the "
        "package valkey-server or valkey-tools.");
}

void playground::run() const {
    // The signals are blocked before the first thread starts, so that no other thread receives them. A signal that
    // arrives while the servers start takes effect when they are ready, after about two seconds.
    sigset_t ending;
    sigemptyset(&ending);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&ending, number);
    pthread_sigmask(SIG_BLOCK, &ending, nullptr);

    const auto live = [&ending](auto& servers) {
        servers.wait();
        write_result("URL " + servers.url() + "\n");
        int number = 0;
        sigwait(&ending, &number);
    };
    if (sentinel_) {
        testing::sentinel_set servers{{.replicas = replicas_}};
        live(servers);
    } else {
        testing::valkey_cluster servers{{.shards = primaries_, .replicas = replicas_}};
        live(servers);
    }
}

}  // namespace valkeyxx::cli
