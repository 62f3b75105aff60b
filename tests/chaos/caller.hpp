// A thread that uses a client all the time, on keys of its own, and compares all it is told with a model of them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/model.hpp"
#include "chaos/risks.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"

namespace valkeyxx::chaos {

class caller final : public user {
  public:
    /// @param name  the beginning of its keys
    caller(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses);

  private:
    enum class content : std::uint8_t { text, counter, list };
    struct key {
        std::string name;
        std::size_t tag = 0;
        content holds = content::text;
        risks::moment begun = 0;
        key_model model = {};
        std::vector<std::string> story = {};
    };
    // A command, or a transaction: what is sent together to one key.
    struct part {
        std::size_t key;
        group steps;
    };

    bool round() override;
    void renew(std::size_t which);
    step next_step(content holds);
    void judge(const part& p, const replies_of_a_call& replies, std::size_t first);
    [[nodiscard]] static command<value> written(const key& k, const step& s);

    const std::string name_;
    tally& counts_;
    face& way_;
    const risks& losses_;
    base::random random_;
    std::vector<key> keys_;
    std::int64_t last_number_ = 0;
    std::uint64_t last_key_ = 0;
};

}  // namespace valkeyxx::chaos
