// Named values, as in INFO, CONFIG GET and CLIENT LIST.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli::health {

class fields {
  public:
    /// Lines of "name:value".
    static fields of_info(std::string_view text) { return read(text, "\r\n", ':'); }
    /// "a=1,b=2"
    static fields of_list(std::string_view text) { return read(text, ",", '='); }
    /// "a=1 b=2"
    static fields of_client(std::string_view line) { return read(line, " ", '='); }
    static fields of_map(reply_view map);

    [[nodiscard]] bool has(std::string_view name) const { return values_.contains(name); }
    /// Empty if it is missing.
    [[nodiscard]] std::string text(std::string_view name) const;
    /// 0 if it is missing, or no number that a server would write.
    [[nodiscard]] double number(std::string_view name) const;
    /// The rest of each such name, and its value.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> starting_with(std::string_view start) const;

  private:
    static fields read(std::string_view text, std::string_view separators, char sign);

    std::map<std::string, std::string, std::less<>> values_;
};

}  // namespace valkeyxx::cli::health
