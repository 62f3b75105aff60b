#include "cli/scan/key_output.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

// A byte that is not UTF-8 becomes \udcXX, as in Python's file names. As \u00XX it would spell another key.
std::string json_key(std::string_view key) {
    std::string all;
    while (!key.empty()) {
        std::size_t valid = 0;
        while (valid < key.size() && base::first_char(key.substr(valid)).size != 0)
            valid += base::first_char(key.substr(valid)).size;
        const std::string part = json_text(key.substr(0, std::max<std::size_t>(valid, 1)));
        all += valid == 0 ? "\\udc" + part.substr(5, 2) : part.substr(1, part.size() - 2);
        key.remove_prefix(std::max<std::size_t>(valid, 1));
    }
    return '"' + all + '"';
}

}  // namespace

std::string key_output::prefix_of(const std::string& key) const {
    const auto end = key.find(separator_);
    return end == std::string::npos ? std::string{} : key.substr(0, end);
}

void key_output::add(const std::vector<std::string>& keys) {
    std::string lines;
    for (const auto& key : keys) {
        if (repeated_ && !known_.add(key)) continue;
        ++count_;
        if (kind_ == kind::count) continue;
        if (kind_ == kind::count_by_prefix) {
            ++prefixes_[prefix_of(key)];
        } else if (!json_ && !prints_to_terminal() && has_line_end(key)) {
            ++left_out_;
        } else {
            lines += (json_ ? json_key(key) : name_text(key)) + "\n";
        }
    }
    write_result(lines);
}

void key_output::started(std::size_t n) {
    if (std::exchange(starts_, n) == n || !repeated_) return;
    known_ = recent_keys{};
    count_ = 0;
    prefixes_.clear();
}

// The largest count comes first.
std::vector<std::pair<std::string, std::uint64_t>> key_output::by_size() const {
    std::vector<std::pair<std::string, std::uint64_t>> all{prefixes_.begin(), prefixes_.end()};
    std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.second > b.second; });
    return all;
}

bool key_output::end() const {
    if (kind_ != kind::keys) write_result(counts());
    if (left_out_ == 0) return true;
    complain("keys with a line end or a zero byte are left out: " + std::to_string(left_out_) + "; --json prints them");
    return false;
}

std::string key_output::counts() const {
    const std::string total = std::to_string(count_);
    std::string out;
    if (json_) {
        for (const auto& [prefix, keys] : by_size()) {
            out += (out.empty() ? "" : ",") + json_key(prefix) + ":" + std::to_string(keys);
        }
        out = kind_ == kind::count ? "" : ",\"by_prefix\":{" + out + "}";
        return "{\"keys\":" + total + out + "}\n";
    }
    if (kind_ == kind::count) return total + "\n";
    const auto line = [&](std::uint64_t keys, const std::string& name) {
        const std::string number = std::to_string(keys);
        const std::size_t width = std::max(total.size(), number.size());
        return std::string(width - number.size(), ' ') + number + "  " + name + "\n";
    };
    for (const auto& [prefix, keys] : by_size()) {
        out += line(keys, prefix.empty() ? "(none)" : name_text(prefix + separator_));
    }
    return out + line(count_, "in all");
}

}  // namespace valkeyxx::cli
