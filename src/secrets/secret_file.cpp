#include "secrets/secret_file.hpp"

#include "base/secret_text.hpp"

namespace valkeyxx::secrets {

result<std::string> read_secret(const std::string& option, const std::string& path, io::reading when) {
    constexpr io::secret_limits limits{.most_kib = 64, .for_writer = std::chrono::seconds{1}};
    const auto bytes = io::read_secret_file(path, limits, when);
    auto line = bytes ? base::secret_in(*bytes) : bytes;
    if (line) return line;
    return error{errc::invalid_argument, io::named_file(option, path) + " cannot be used: " + line.error().text()};
}

}  // namespace valkeyxx::secrets
