// The keys and values of the wide table. Each key has other contents, so a reply to another command is noticed.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace valkeyxx::bench::wide {

using texts = std::span<const std::string_view>;
using text_pair = std::pair<std::string_view, std::string_view>;

/// What the commands for one key send and expect. Its elements are those from `first` on.
struct sample {
    std::string key;
    std::string_view value;
    std::size_t first = 0;
    texts names;
    texts values;
    std::span<const text_pair> fields;    ///< names with their values
    std::vector<std::string_view> parts;  ///< a key for each element, in the slot of `key`
    std::vector<text_pair> part_values;
};

class samples {
  public:
    static constexpr std::size_t key_count = 256;
    static constexpr std::size_t element_count = 10'000;
    static constexpr std::size_t element_size = 16;

    /// @param bytes  of a single value
    /// @param count  the elements of a collection
    samples(std::size_t bytes, std::size_t count);
    samples(const samples&) = delete;
    samples& operator=(const samples&) = delete;

    [[nodiscard]] std::span<const sample> all() const { return all_; }
    /// The samples in turn.
    const sample& next() { return all_[turn_++ % key_count]; }
    [[nodiscard]] std::size_t count() const { return all_[0].names.size(); }
    /// All elements that there are.
    [[nodiscard]] std::span<const text_pair> elements() const { return fields_; }

    /// The number at the end of an element's name. For another text, any number.
    [[nodiscard]] static std::size_t digits_of(std::string_view name) {
        if (name.size() != element_size) return element_count;
        std::size_t number = 0;
        for (const char c : name.substr(element_size - 4)) number = number * 10 + static_cast<std::size_t>(c - '0');
        return number;
    }

  private:
    std::string letters_;
    std::vector<std::string> own_names_;
    std::vector<std::string> own_parts_;
    std::vector<std::string_view> names_;
    std::vector<std::string_view> values_;
    std::vector<text_pair> fields_;
    std::vector<sample> all_;
    std::size_t turn_ = 0;
};

}  // namespace valkeyxx::bench::wide
