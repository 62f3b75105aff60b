// The file of `bench --plot`.
#pragma once

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace valkeyxx::cli {

/// Both functions throw std::system_error.
class plot_file {
  public:
    /// Finds out before the run whether the file can be written, and leaves it as it was.
    explicit plot_file(std::string path) : path_{std::move(path)} {
        std::error_code ignored;                               // opening the file gives the same error
        if (std::filesystem::is_fifo(path_, ignored)) return;  // its reader would see an end
        const bool existed = std::filesystem::exists(std::filesystem::symlink_status(path_, ignored));
        put("", std::ios::app);
        if (!existed) std::filesystem::remove(path_);
    }

    void write(std::string_view text) const { put(text, std::ios::trunc); }

  private:
    void put(std::string_view text, std::ios::openmode mode) const {
        std::ofstream file{path_, mode};
        if (file << text << std::flush) return;
        throw std::system_error{errno, std::generic_category(), "--plot: cannot write \"" + path_ + "\""};
    }

    std::string path_;
};

}  // namespace valkeyxx::cli
