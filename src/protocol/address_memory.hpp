// The order in which the addresses of a host are tried, and the time for each. An address that does not answer must not
// use up the time of the others, now or for the next connection.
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
        std::erase_if(failed_, [&](const Address& a) { return !contains(found, a); });
        std::erase_if(found, [&](const Address& a) { return contains(failed_, a); });
        found.insert(found.end(), failed_.begin(), failed_.end());
        if (const auto at = good_ ? std::find(found.begin(), found.end(), *good_) : found.end(); at != found.end()) {
            std::rotate(found.begin(), at, at + 1);
        }
        return found;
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

    std::vector<Address> failed_;  // and have not worked since, the oldest failure first
    std::optional<Address> good_;
};

}  // namespace valkeyxx::protocol
