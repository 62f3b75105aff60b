// Changes the words of an encoded command, but not its keys, its facts or its options.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "resp/encoder.hpp"
#include "resp/number.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::detail {

class request_words {
  public:
    explicit request_words(encoded_command& request) : request_{request}, rest_{request.bytes()} {
        all_.resize(rest_.empty() ? 0 : take_size());
        for (std::string_view& word : all_) {
            const std::size_t size = take_size();
            word = rest_.substr(0, size);
            rest_.remove_prefix(size + 2);
        }
    }

    /// Valid until store().
    [[nodiscard]] std::vector<std::string_view>& all() noexcept { return all_; }

    void store() {
        if (request_.memory() != nullptr) return;  // a borrowed value has a fixed position
        std::string bytes;
        resp::append_command(bytes, all_);
        request_.set_bytes(bytes.append(rest_), nullptr);
    }

  private:
    std::size_t take_size() {
        const std::string_view line = rest_.substr(0, rest_.find('\r'));
        rest_.remove_prefix(line.size() + 2);
        return static_cast<std::size_t>(resp::parse_integer(line.substr(1)).value_or(0));
    }

    encoded_command& request_;
    std::string_view rest_;  // such as the name of exactly_once()
    std::vector<std::string_view> all_;
};

}  // namespace valkeyxx::detail
