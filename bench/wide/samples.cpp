// Values are overlapping pieces of one random text.
#include "wide/samples.hpp"

#include <random>

#include "harness.hpp"

namespace valkeyxx::bench::wide {
namespace {

std::string numbered(std::string_view name, std::size_t number) {
    return std::string{name} + std::to_string(10'000 + number).substr(1);
}

}  // namespace

samples::samples(std::size_t bytes, std::size_t count) : letters_(element_count + element_size + bytes, ' ') {
    if (bytes == 0 || count == 0 || count > element_count - key_count) die("this size is out of range");
    std::minstd_rand dice;  // NOLINT(bugprone-random-generator-seed): all processes need the same text
    for (char& letter : letters_) letter = static_cast<char>('a' + dice() % 26);
    const std::string_view text = letters_;

    own_names_.reserve(element_count);  // the views must stay valid
    for (std::size_t i = 0; i < element_count; ++i) {
        names_.emplace_back(own_names_.emplace_back(numbered("element:name", i)));
        values_.push_back(text.substr(i, element_size));
        fields_.emplace_back(names_.back(), values_.back());
    }
    own_parts_.reserve(key_count * count);
    all_.resize(key_count);
    for (std::size_t first = 0; first < key_count; ++first) {
        sample& s = all_[first];
        s.key = numbered("key:", first);
        s.value = text.substr(first, bytes);
        s.first = first;
        s.names = texts{names_}.subspan(first, count);
        s.values = texts{values_}.subspan(first, count);
        s.fields = elements().subspan(first, count);
        for (std::size_t i = 0; i < count; ++i) {
            s.parts.emplace_back(own_parts_.emplace_back(numbered('{' + s.key + '}', i)));
            s.part_values.emplace_back(s.parts.back(), s.values[i]);
        }
    }
}

}  // namespace valkeyxx::bench::wide
