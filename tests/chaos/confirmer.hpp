// A thread whose commands, pipelines and transactions ask a replica to confirm them. No failover may lose a confirmed
// write, and none may be confirmed while the only replica hangs.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/ledger.hpp"
#include "chaos/risks.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"

namespace valkeyxx::chaos {

class confirmer final : public user {
  public:
    /// @param unreplicated  active for the tags whose writes no replica can get
    confirmer(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses,
              const risks& unreplicated);

  private:
    // The writes to one hash tag since the last audit. Each adds its number to a list, or sets a key of its own to it.
    struct page {
        std::string list;
        risks::moment begun = 0;
        ledger told = {};
        std::vector<std::string> strings = {};
        std::map<std::int64_t, std::string> story = {};
    };
    struct write {
        std::size_t tag = 0;
        std::int64_t number = 0;
    };

    bool round() override;
    void conclude() override;
    std::size_t next_tag();
    command<value> command_for(const write& one);
    void note(const write& one, const std::string& form, const result<value>& reply);
    bool audit(std::size_t tag);
    void turn_page(std::size_t tag);

    const std::string name_;
    tally& counts_;
    base::random random_;
    face& way_;
    const risks& losses_;
    const risks& unreplicated_;
    std::array<page, tag_count> pages_;
    std::int64_t last_number_ = 0;
};

}  // namespace valkeyxx::chaos
