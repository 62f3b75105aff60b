// Named values, as in INFO, CONFIG GET and CLIENT LIST.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/value.hpp>

namespace valkeyxx::cli::doctor {

class fields {
  public:
    /// Lines of "name:value".
    static fields of_info(std::string_view text) { return read(text, "\r\n", ':'); }
    /// "a=1,b=2"
    static fields of_list(std::string_view text) { return read(text, ",", '='); }
    /// "a=1 b=2"
    static fields of_client(std::string_view line) { return read(line, " ", '='); }
    static fields of_map(reply_view map);

    [[nodiscard]] bool has(std::string_view name) const;
    /// Empty if it is missing.
    [[nodiscard]] std::string text(std::string_view name) const;
    /// 0 if it is missing, or no number that a server would write.
    [[nodiscard]] double number(std::string_view name) const;
    /// The rest of each such name, and its value.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> starting_with(std::string_view start) const;

  private:
    static fields read(std::string_view text, std::string_view separators, char sign);

    // A server has hundreds of fields, which in a std::map would take five times the memory.
    struct entry {
        std::uint32_t name = 0;  // positions in text_
        std::uint32_t value = 0;
        std::uint32_t end = 0;
    };

    void add(std::string_view name, std::string_view value);
    /// Of several entries with one name, the first stays.
    void sort();
    [[nodiscard]] std::string_view name_of(const entry& one) const;
    [[nodiscard]] std::string value_of(const entry& one) const;
    [[nodiscard]] std::vector<entry>::const_iterator first_from(std::string_view name) const;

    std::string text_;
    std::vector<entry> entries_;  // by name
};

}  // namespace valkeyxx::cli::doctor
