// What the rules have found, and what they could not check.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/doctor/rules/finding_kind.hpp"

namespace valkeyxx::cli::doctor {

enum class severity : std::uint8_t {
    ok,
    warning,   ///< commands work, but are slow or at risk
    critical,  ///< commands fail now
};

/// One fact, and all nodes of which it is true.
struct evidence {
    std::vector<std::string> nodes{};  ///< addresses; none if it is about the whole deployment
    std::string text{};
    severity level = severity::ok;
};

/// Adds the node to the fact with this text and level, which it creates if needed.
void merge_fact(std::vector<evidence>& facts, severity level, const std::string& node, const std::string& text);

struct finding {
    severity level = severity::ok;
    std::vector<evidence> facts{};      ///< the most severe first
    std::vector<std::string> advice{};  ///< sentences for this state; none: those of its kind apply
    std::vector<std::string> steps{};   ///< lines for a shell, in their order
};

class diagnosis {
  public:
    /// @param node  empty for the whole deployment
    void add(finding_kind what, severity level, const std::string& node, const std::string& fact);
    /// These two do nothing without such a finding, or if it has the same text already.
    void advise(finding_kind what, const std::string& sentences);
    void add_step(finding_kind what, const std::string& line);
    void not_checked(const std::string& subject, const std::string& node, const std::string& reason);

    [[nodiscard]] const std::map<finding_kind, finding>& findings() const { return findings_; }
    /// The reasons for each subject.
    [[nodiscard]] const std::map<std::string, std::vector<evidence>>& unchecked() const { return unchecked_; }
    [[nodiscard]] severity worst() const;

  private:
    std::map<finding_kind, finding> findings_;
    std::map<std::string, std::vector<evidence>> unchecked_;
};

inline severity critical_if(bool commands_fail) {
    return commands_fail ? severity::critical : severity::warning;
}

}  // namespace valkeyxx::cli::doctor
