// The order in which the addresses of a host are tried, and the time for each. An address that does not answer must not
// use up the time of the others, now or for the next connection. So the addresses share the time of an attempt. But a
// share may be too short for a distant server: after an attempt has run out of time, one address gets all of the next.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <new>
#include <optional>
#include <vector>

namespace valkeyxx::protocol {

/// How long to try one address if `left` remains for it and the `others` after it.
template <class Duration>
Duration address_share(Duration left, std::size_t others) noexcept {
    return std::max<Duration>(left / static_cast<typename Duration::rep>(others + 1), std::chrono::milliseconds{250});
}

template <class Address>
class address_memory {
  public:
    /// Sorts the current addresses of a host in the order to try them: first the one that worked last, then those that
    /// have not failed, in the given order, then the failed ones, beginning with the oldest failure.
    [[nodiscard]] std::vector<Address> in_order(std::vector<Address> found) {
        known_ = found.size();
        std::erase_if(failed_, [&](const Address& a) { return !contains(found, a); });
        std::erase_if(found, [&](const Address& a) { return contains(failed_, a); });
        found.insert(found.end(), failed_.begin(), failed_.end());
        if (const auto at = good_ ? std::find(found.begin(), found.end(), *good_) : found.end(); at != found.end()) {
            std::rotate(found.begin(), at, at + 1);
        }
        return found;
    }
    /// Moves the address to the front that gets the whole time of this attempt. False: there is none.
    [[nodiscard]] bool put_chosen_first(std::vector<Address>& all) {
        const auto at = chosen_ ? std::find(all.begin(), all.end(), *chosen_) : all.end();
        chosen_.reset();
        if (at == all.end()) return false;
        std::rotate(all.begin(), at, at + 1);
        return true;
    }
    /// An attempt that has tried several addresses has run out of time at this one. If that has not accepted the
    /// connection, the addresses that were never tried come first; after that, all get the whole time in turn.
    void ran_out_of_time(const Address& last, bool has_accepted) {
        failed(last);
        if (has_accepted) {
            chosen_ = last;
        } else if (failed_.size() >= known_ && !failed_.empty()) {
            std::erase_if(had_whole_time_, [this](const Address& a) { return !contains(failed_, a); });
            if (had_whole_time_.size() == failed_.size()) had_whole_time_.clear();
            chosen_ =
                *std::ranges::find_if(failed_, [this](const Address& a) { return !contains(had_whole_time_, a); });
            had_whole_time_.push_back(*chosen_);
        }
    }

    /// A connection to this address became ready. This says nothing about the others: if the server there turns out to
    /// be the wrong one, failed() follows, and those that were no better must not come before the untried ones.
    void worked(const Address& a) {
        good_ = a;
        std::erase(failed_, a);
    }
    /// No connection to this address was possible, or its server is of no use to the client.
    void failed(const Address& a) noexcept {
        if (good_ == a) good_.reset();
        std::erase(failed_, a);
        try {
            failed_.push_back(a);
        } catch (const std::bad_alloc&) {
            failed_.clear();  // all addresses count as untried
        }
    }

  private:
    static bool contains(const std::vector<Address>& all, const Address& one) {
        return std::find(all.begin(), all.end(), one) != all.end();
    }

    std::vector<Address> failed_;          // and have not worked since, the oldest failure first
    std::vector<Address> had_whole_time_;  // in the current turn
    std::optional<Address> good_;
    std::optional<Address> chosen_;
    std::size_t known_ = 0;  // how many addresses the host has
};

}  // namespace valkeyxx::protocol
