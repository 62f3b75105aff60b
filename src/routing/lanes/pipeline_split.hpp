// Distributes commands over the lanes of a client, and joins their results in the order of the caller.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/lanes/lane_rule.hpp"
#include "routing/results/result_writer.hpp"

#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::detail {

class pipeline_split {
  public:
    explicit pipeline_split(const routing::lane_rule& lanes) : lanes_{lanes}, of_lane_(lanes.lanes()) {}

    /// The lane that can run the whole pipeline, so that it need not be split; nullopt: there is none.
    static std::optional<std::size_t> lane_for_all(const pipeline& whole, const routing::lane_rule& lanes);

    /// Adds all commands of a pipeline. Throws std::bad_alloc, as the other function.
    void add(const pipeline& whole);
    /// Adds one command. If it is split by slot, each part goes to its own lane.
    /// @param to  nullptr: no target
    void add(const command_view& c, const target* to);

    [[nodiscard]] std::size_t size() const noexcept { return places_.size(); }
    /// The lane that gets all commands; nullopt: several do.
    [[nodiscard]] std::optional<std::size_t> only_lane() const noexcept;
    /// The name of the first command that was split by slot. There must be one.
    [[nodiscard]] std::string name() const { return std::string{parts_.front().info->name}; }
    /// What each lane has to run.
    [[nodiscard]] std::span<const pipeline> of_lane() const noexcept { return of_lane_; }
    /// Whether no command can change anything.
    [[nodiscard]] bool only_reads() const noexcept { return only_reads_; }

    /// Writes the results of all commands.
    /// @param of_lane  the result of each lane
    /// @param into     has room for size() results
    void join(std::span<const pipeline_result* const> of_lane, result_writer& into) const noexcept;

  private:
    struct place {
        std::uint32_t lane;
        std::uint32_t index;  // in the lane's pipeline
    };
    // A command that was split by slot.
    struct taken_apart {
        const listed_command* info;
        routing::split_command split;
        std::vector<place> places;  // of each fragment
    };
    static constexpr std::uint32_t in_parts = 0xFFFFFFFF;  // as a lane: `index` is one of parts_

    place append(std::size_t lane, const command_view& c, const target* to);
    static void join_parts(const taken_apart& command, std::span<const pipeline_result* const> of_lane,
                           result_writer& into, std::size_t index);

    routing::lane_rule lanes_;
    std::vector<pipeline> of_lane_;
    std::vector<place> places_;  // of each command
    std::vector<taken_apart> parts_;
    bool only_reads_ = true;
};

}  // namespace valkeyxx::detail
