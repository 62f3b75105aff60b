// Joins the replies of several nodes, or of the parts of a split command.
//
//   gather g{info_of(command_id::dbsize), 2};
//   g.add(1, reply_of_one_node);   // :3
//   g.add(0, reply_of_another);    // :4
//   g.joined();                    // :7
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "command_core/table.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/fanout/join_rule.hpp"
#include "routing/fanout/reply_builder.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// Joins replies by the response policy of the command table. Commands without a policy go to several nodes only if the
/// caller chooses them. For these, there is a rule for the command, or the result is an array with one element for each
/// part.
class gather {
  public:
    /// For the replies of several nodes to the same request.
    gather(join_rule rule, std::size_t parts);
    /// For the replies to the fragments of a command with `keys` keys. The fragments must outlive this object.
    gather(const listed_command& command, std::span<const fragment> fragments, std::size_t keys);

    /// Adds a copy of one part's reply, which must not be an error. Parts may be added in any order, each at most once.
    void add(std::size_t part, reply_view reply);

    /// Returns everything that was added as one reply; the reply of a single part is not changed. Valid until the
    /// object is changed or moved. Error `unexpected_reply`: the replies do not fit together, or a key of a split
    /// command has no reply.
    result<reply_view> joined();

  private:
    enum class number : std::uint8_t { integer, truth };

    result<reply_view> fold(number kind, bool (*combine)(std::int64_t& to, std::int64_t n));
    [[nodiscard]] reply_view first_found() const noexcept;
    result<reply_view> elements(bool once_each);
    result<reply_view> channels();
    result<reply_view> by_key();
    result<reply_view> one_per_part();

    [[nodiscard]] bool has_reply(std::size_t part) const noexcept { return parts_[part] != 0; }
    [[nodiscard]] reply_view reply_of(std::size_t part) const noexcept { return added_.at(parts_[part]); }
    [[nodiscard]] error misfit(std::size_t part, const std::string& wanted) const;

    join_rule rule_;
    reply_builder added_;                  // an array of the replies, in the order of their arrival
    std::vector<std::size_t> parts_;       // the position of each in added_; 0: it has no reply
    std::size_t first_part_;               // the added part with the lowest number
    std::size_t first_added_;              // the part that was added first; parts_.size(): none yet
    std::size_t keys_ = 0;                 // by_key: number of keys of the whole command
    std::span<const fragment> fragments_;  // by_key
    std::vector<resp::node> in_order_;     // by_key: the result, whose texts are those of added_
    reply_builder builder_;
};

/// Whether a command has run whose parts have all failed like this; `unknown` if the parts differ. Requires at least
/// one part.
[[nodiscard]] enum executed executed_by_all(std::span<const error> parts) noexcept;

}  // namespace valkeyxx::routing
