// The text format of Prometheus, version 0.0.4:
// https://github.com/prometheus/docs/blob/main/docs/instrumenting/exposition_formats.md
//
//   exposition out{{{"client", "orders"}}};
//   out.family("valkeyxx_retries_total", "counter", "Tries after the first.");
//   out.sample({{"kind", "LOADING"}}, 7);       // valkeyxx_retries_total{client="orders",kind="LOADING"} 7
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "telemetry/duration_histogram.hpp"

namespace valkeyxx::telemetry {

class exposition {
  public:
    using label = std::pair<std::string_view, std::string_view>;
    using labels = std::initializer_list<label>;

    /// @param constant  labels that all samples have. Their names must be valid: see is_label_name().
    explicit exposition(const std::vector<std::pair<std::string, std::string>>& constant = {});

    /// Begins a metric; its samples follow. The help text must not contain line breaks.
    void family(std::string_view name, std::string_view type, std::string_view help);
    void sample(labels of, std::uint64_t value);
    void seconds(labels of, std::chrono::duration<double> time);
    void ratio(labels of, double value);
    void histogram(labels of, const duration_histogram& h);

    [[nodiscard]] std::string take() && { return std::move(text_); }

  private:
    void line(std::string_view suffix, labels of, std::string_view upper_end, std::string_view value);

    std::string constant_;  // as written in each line
    std::string name_;
    std::string text_;
};

/// Letters, digits and '_', not beginning with a digit. Names that begin with "__", and "le", are reserved for
/// Prometheus.
bool is_label_name(std::string_view text) noexcept;

/// In seconds, as short as possible: "0.00025".
std::string in_seconds(std::chrono::duration<double> time);

}  // namespace valkeyxx::telemetry
