// Asking a program for its version.
#include "testing/servers/server_release.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <mutex>
#include <sstream>
#include <stdexcept>

#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

namespace {

// "Valkey server v=8.0.1 sha=...", "Redis server v=6.2.6 sha=..."
server_release ask_for_version(const std::string& path) {
    const temp_dir folder;
    const auto link = folder.file("valkey-server");  // the name decides what the program does
    std::filesystem::create_symlink(path, link);
    process program;
    program.start({{link, "--version"}, folder.file("out"), folder.path()});
    poll_until(path + " --version to end", [&program] { return !program.running(); });
    std::ifstream out{folder.file("out")};
    const std::string said{std::istreambuf_iterator<char>{out}, {}};

    server_release release{.is_redis = said.contains("Redis server"), .number = {}, .text = {}};
    const auto at = said.find(" v=");
    std::istringstream digits{at == std::string::npos ? std::string{} : said.substr(at + 3)};
    char dot = 0;
    if (!(digits >> release.number.major >> dot >> release.number.minor)) {
        throw std::runtime_error(path + " --version does not name the version of a server: " + said);
    }
    release.text = (release.is_redis ? "Redis " : "Valkey ") + said.substr(at + 3, said.find(' ', at + 3) - at - 3);
    return release;
}

}  // namespace

server_release release_of(const std::string& program) {
    static std::mutex mutex;
    static std::map<std::string, server_release> known;
    const std::lock_guard lock{mutex};
    if (const auto found = known.find(program); found != known.end()) return found->second;
    return known[program] = ask_for_version(program);
}

}  // namespace valkeyxx::testing
