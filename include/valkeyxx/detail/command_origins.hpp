// Tells the handles of a pipeline or transaction from those of all others. Internal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// Which pipeline has added each command of a list. A pipeline gets a new number, its *origin*, whenever it adds its
/// first command. A copy keeps the origins of the commands that it has copied, and gets a new one for those it adds.
class command_origins {
  public:
    /// The origin of the command that is about to be added at `index`; never 0. Throws std::bad_alloc.
    std::uint64_t for_new(std::size_t index) {
        if (index == 0 || !adds_.is_set) [[unlikely]]
            begin_at(index);
        return last_;
    }
    /// For an index behind the commands, that of the last one.
    [[nodiscard]] std::uint64_t of(std::size_t index) const noexcept {
        for (const copied& part : copied_) {
            if (index < part.end) return part.origin;
        }
        return last_;
    }

  private:
    struct copied {
        std::size_t end;
        std::uint64_t origin;
    };
    // Is not set in a copy, but moves with the commands.
    struct right_to_add {
        right_to_add() = default;
        right_to_add(const right_to_add& /*other*/) noexcept {}
        right_to_add(right_to_add&&) = default;
        right_to_add& operator=(const right_to_add& /*other*/) noexcept {  // NOLINT(*-self-assignment, cert-oop54-cpp)
            is_set = false;
            return *this;
        }
        right_to_add& operator=(right_to_add&&) = default;
        ~right_to_add() = default;

        bool is_set = false;
    };

    void begin_at(std::size_t index);

    std::vector<copied> copied_;
    std::uint64_t last_ = 0;  // of the commands behind `copied_`
    right_to_add adds_;       // this list may give `last_` to further commands
};

}  // namespace valkeyxx::detail
