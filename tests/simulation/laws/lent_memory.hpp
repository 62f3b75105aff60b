// The values and buffers that calls lend to the client.
#pragma once

#include <cstddef>
#include <cstring>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "laws/stage.hpp"

namespace valkeyxx::simulation::laws {

/// Memory is overwritten when its call ends. If the client still sends it, a later read finds a wrong value. If the
/// client still writes to it, that is a violation.
class lent_memory {
  public:
    explicit lent_memory(stage& s) : stage_{s} {}

    std::string& lend(const call_record& to, std::string bytes) { return lent_[&to] = std::move(bytes); }
    /// Null: the call has none.
    [[nodiscard]] const std::string* of(const call_record& r) const {
        const auto found = lent_.find(&r);
        return found != lent_.end() ? &found->second : nullptr;
    }
    void take_back(const call_record& from) {
        auto ended = lent_.extract(&from);
        if (ended.empty()) return;
        std::memset(ended.mapped().data(), overwritten, ended.mapped().size());
        back_.push_back(std::move(ended));
        check_all_but(watched);
    }
    /// Checks and frees the memory of the calls that have ended, except that of the last ones.
    void check_all_but(std::size_t last) {
        for (; back_.size() > last; back_.pop_front()) {
            const std::string& oldest = back_.front().mapped();
            if (oldest != std::string(oldest.size(), overwritten))
                stage_.violates(symptom::wrong_reply, *back_.front().key(), "its buffer was written after its end");
        }
    }

    static constexpr char overwritten = '!';

  private:
    static constexpr std::size_t watched = 8;  // calls that have ended

    stage& stage_;
    std::map<const call_record*, std::string> lent_;
    std::deque<decltype(lent_)::node_type> back_;
};

}  // namespace valkeyxx::simulation::laws
