#include "io/secret_files.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>

#include "base/immortal.hpp"
#include "io/system/system.hpp"

#include <valkeyxx/detail/key_text.hpp>

namespace valkeyxx::io {
namespace {

using system::file_contents;

error unusable_file(std::string why) {
    return {errc::invalid_argument, std::move(why)};
}

result<std::string> bytes_of(file_contents file, std::size_t most_kib) {
    using kind = file_contents::kind;
    constexpr std::size_t kib = 1024;
    if (file.failure == std::errc::timed_out) {
        return unusable_file("it is a pipe, and the program that writes to it has not finished within " +
                             std::to_string(longest_wait_for_pipe.count()) + " s");
    }
    if (file.failure) return unusable_file(file.failure.message());
    if (file.is == kind::directory) return unusable_file("it is a directory; name the file in it");
    if (file.is == kind::pipe_without_writer)
        return unusable_file("it is not a regular file but a pipe, and no program writes to it");
    if (file.is == kind::other) return unusable_file("it is not a regular file or a pipe");
    if (file.bytes.size() <= most_kib * kib) return std::move(file.bytes);
    const bool in_mib = most_kib % kib == 0;
    return unusable_file("it is larger than " + std::to_string(in_mib ? most_kib / kib : most_kib) +
                         (in_mib ? " MiB" : " KiB") + "; is it the right file?");
}

// The bytes of the pipes that this process has read. Thread-safe.
class read_pipes {
  public:
    result<std::string> read(const std::string& path, const secret_limits& limits, reading when) const {
        const key pipe{path, system::version_of(path).number};  // a shell uses /dev/fd/63 again and again
        if (when == reading::again) {
            if (auto known = find(pipe)) return *std::move(known);
            return unusable_file("it has become a pipe, which only a new client reads");
        }
        const std::lock_guard one_reader{reader_mutex_};
        // A named pipe may have another writer by now. Nobody waits for one.
        auto known = find(pipe);
        const auto for_writer = known ? std::chrono::milliseconds{} : limits.for_writer;
        auto file = system::read_pipe(path, limits.most_kib * 1024, {for_writer, longest_wait_for_pipe});
        if (known && !file.failure && file.bytes.empty()) return *std::move(known);
        auto bytes = bytes_of(std::move(file), limits.most_kib);
        const std::lock_guard lock{map_mutex_};
        if (bytes && !bytes->empty()) bytes_.insert_or_assign(pipe, *bytes);
        return bytes;
    }

  private:
    using key = std::pair<std::string, std::uint64_t>;

    std::optional<std::string> find(const key& pipe) const {
        const std::lock_guard lock{map_mutex_};
        const auto found = bytes_.find(pipe);
        return found == bytes_.end() ? std::nullopt : std::optional{found->second};
    }

    mutable std::mutex reader_mutex_;  // locked first, and while a pipe is read
    mutable std::mutex map_mutex_;
    mutable std::map<key, std::string> bytes_;
};

}  // namespace

result<std::string> read_secret_file(const std::string& path, const secret_limits& limits, reading when) {
    if (system::is_pipe(path)) {
        static const base::immortal<read_pipes> pipes;
        return (*pipes).read(path, limits, when);
    }
    auto file = system::read_regular_file(path, limits.most_kib * 1024);
    if (file.failure && detail::is_key_text(path))
        return unusable_file("it is the text of a key or a certificate, not the path of a file");
    return bytes_of(std::move(file), limits.most_kib);
}

std::string named_file(const std::string& name, const std::string& path) {
    return detail::is_key_text(path) ? name : name + " \"" + path + "\"";
}

}  // namespace valkeyxx::io
