// Two panels over one axis of time. Failures are red bands through both, and failovers are dashed lines.
#include "cli/bench/bench_plot.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <sstream>

#include "cli/output/amounts.hpp"

namespace valkeyxx::cli {
namespace bench_plot_detail {
namespace {

constexpr double page_width = 900;
constexpr double page_height = 582;
constexpr double margin = 20;
constexpr double left = 72;
constexpr double right = page_width - 28;
constexpr double letter_width = 6.6;  // on average

constexpr std::string_view style_sheet =
    "text{font-family:system-ui,'Segoe UI',Helvetica,Arial,sans-serif;font-size:12px;fill:#59636e}"
    ".load{font-size:10.5px}.head{font-weight:600;fill:#1f2328}.page{fill:#fff}"
    "path{fill:none;stroke-width:1.6;stroke-linejoin:round;stroke-linecap:round}"
    ".grid{stroke:#8b949e;stroke-opacity:.3;stroke-width:1}.ops,.p50{stroke:#2478cc}.p99{stroke:#d9822b}"
    ".area{fill:#2478cc;fill-opacity:.12}.max{stroke:#8b949e;stroke-width:1}.errors{stroke:#e5484d}"
    ".failure{fill:#e5484d;fill-opacity:.2;shape-rendering:crispEdges}.failover{stroke:#9a5fd0;stroke-dasharray:3 4}"
    "@media(prefers-color-scheme:dark){text{fill:#9198a1}.head{fill:#e6edf3}.page{fill:#0d1117}}";

struct panel {
    double top;
    double bottom;

    [[nodiscard]] double y(double fraction) const { return bottom - std::clamp(fraction, 0.0, 1.0) * (bottom - top); }
};

constexpr panel throughput{100, 280};
constexpr panel latencies{340, 520};

double in_seconds(std::chrono::nanoseconds time) {
    return std::chrono::duration<double>{time}.count();
}

double rate(std::uint64_t count, const bench_period& period) {
    return static_cast<double>(count) / in_seconds(period.to - period.from);
}

// The next 1, 2 or 5 times a power of ten.
double round_step(double least) {
    const double power = std::pow(10, std::floor(std::log10(least)));
    for (const double factor : {1, 2, 5}) {
        if (factor * power >= least) return factor * power;
    }
    return 10 * power;
}

std::string xml_text(std::string_view text) {
    std::string safe;
    for (const char c : ascii_text(text)) {
        safe += c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '&' ? "&amp;" : std::string{c};
    }
    return safe;
}

std::string summary(const bench_report& report) {
    const bench_tally& tally = report.tally;
    return std::to_string(tally.ops) + " succeeded, " + std::to_string(tally.errors) + " failed" +
           (report.missed > 0 ? ", " + std::to_string(report.missed) + " not started" : "") + " in " +
           short_time(in_seconds(report.lasted)) + "; p50 " + short_time(in_seconds(tally.latency.percentile(0.5))) +
           ", p99 " + short_time(in_seconds(tally.latency.percentile(0.99))) + "; longest gap " +
           short_time(in_seconds(report.longest_gap));
}

std::string error_summary(const bench_tally& tally) {
    constexpr std::size_t longest = 90;
    std::string text;
    for (const auto& [kind, failures] : tally.by_kind) {
        text += (text.empty() ? "" : ", ") + std::to_string(failures.count) + " " + kind;
    }
    if (text.size() > longest) text.replace(longest, std::string::npos, "...");
    return "Failures: " + text + "; " + std::to_string(tally.may_have_run) + " may have run";
}

class drawing {
  public:
    explicit drawing(const bench_report& report)
        : report_{report}, seconds_{report.periods.empty() ? 1 : in_seconds(report.lasted)} {
        out_.precision(4);
    }

    std::string document(std::string_view title) {
        out_ << "<svg xmlns='http://www.w3.org/2000/svg' role='img' width='" << page_width << "' height='"
             << page_height << "' viewBox='0 0 " << page_width << ' ' << page_height << "'>\n<title>" << xml_text(title)
             << "</title>\n<style>" << style_sheet << "</style>\n<rect class='page' width='100%' height='100%'/>\n";
        label(margin, 28, summary(report_), "class='head'");
        label(margin, 47, title, "class='load'");
        draw_time_axis();
        mark_failures();
        draw_throughput();
        draw_latency();
        mark_failovers();
        return out_.str() + "</svg>\n";
    }

  private:
    struct series {
        std::string_view style;
        std::string_view name;
    };

    [[nodiscard]] double x(double seconds) const { return left + seconds / seconds_ * (right - left); }
    [[nodiscard]] double x(std::chrono::nanoseconds time) const { return x(in_seconds(time)); }

    void label(double at_x, double at_y, std::string_view text, std::string_view attributes = "") {
        out_ << "<text x='" << at_x << "' y='" << at_y << "' " << attributes << '>' << xml_text(text) << "</text>\n";
    }

    void line(std::string_view style, double x1, double y1, double x2, double y2) {
        out_ << "<path class='" << style << "' d='M" << x1 << ' ' << y1 << 'L' << x2 << ' ' << y2 << "'/>\n";
    }

    void level(double y, const std::string& text) {
        line("grid", left, y, right, y);
        label(left - 8, y + 4, text, "text-anchor='end'");
    }

    void heading(const panel& of, std::string_view name, const std::vector<series>& legend) {
        const double y = of.top - 18;
        label(margin, y, name, "class='head'");
        double at = right;
        for (auto one = legend.rbegin(); one != legend.rend(); ++one) {
            at -= letter_width * static_cast<double>(one->name.size());
            label(at, y, one->name);
            line(one->style, at - 23, y - 4, at - 6, y - 4);
            at -= 42;
        }
    }

    // Adds a point to the open path. The first and last period reach the edges.
    void point(char command, const bench_period& period, double y) {
        const bool is_first = &period == &report_.periods.front();
        out_ << command << (is_first ? left : x((period.from + period.to) / 2)) << ' ' << y;
        if (command == 'M') out_ << "h0";  // a dot, if no other point follows
        if (&period == &report_.periods.back()) out_ << 'H' << right;
    }

    void draw_time_axis() {
        const double step = round_step(seconds_ / 12);
        for (int i = 0; i * step <= seconds_; ++i) {
            for (const panel& one : {throughput, latencies})
                line("grid", x(i * step), one.bottom, x(i * step), one.bottom + 5);
            label(x(i * step), latencies.bottom + 20, i == 0 ? "0" : short_time(i * step), "text-anchor='middle'");
        }
    }

    void draw_throughput() {
        std::vector<series> legend{{"ops", "succeeded"}};
        if (report_.tally.errors > 0) legend.push_back({"errors", "failed"});
        if (!report_.failovers.empty()) legend.push_back({"failover", "failover"});
        heading(throughput, "Operations per second", legend);
        double most = 1;
        for (const auto& one : report_.periods) most = std::max(most, rate(std::max(one.ops, one.errors), one));
        const double step = round_step(most / 5);
        const int steps = static_cast<int>(most / step) + 1;
        for (int i = 0; i <= steps; ++i) level(throughput.y(1.0 * i / steps), short_count(i * step));
        const auto y = [&](std::uint64_t count, const bench_period& of) {
            return throughput.y(rate(count, of) / step / steps);
        };
        if (report_.periods.empty()) return;
        for (const std::string_view style : {"area", "ops"}) {
            out_ << "<path class='" << style << "' d='";
            for (const auto& one : report_.periods) point(one.from.count() == 0 ? 'M' : 'L', one, y(one.ops, one));
            if (style == "area") out_ << 'V' << throughput.bottom << 'H' << left << 'Z';
            out_ << "'/>\n";
        }
        for (const auto& one : report_.periods) {
            const double at = x((one.from + one.to) / 2);
            if (one.errors > 0)
                line("errors", at, throughput.bottom, at, std::min(y(one.errors, one), throughput.bottom - 3));
        }
    }

    // The scale is logarithmic: a failover takes ten thousand times as long as a command.
    void draw_latency() {
        heading(latencies, "Latency of successful operations", {{"p50", "p50"}, {"p99", "p99"}, {"max", "max"}});
        const auto exponent = [](std::chrono::nanoseconds time) {
            return std::log10(std::max(in_seconds(time), 1e-6));
        };
        int low = -3;
        int high = -3;
        for (const auto& one : report_.periods) {
            if (one.ops == 0) continue;
            low = std::min(low, static_cast<int>(std::floor(exponent(one.p50))));
            high = std::max(high, static_cast<int>(std::ceil(exponent(one.max))));
        }
        high = std::max(high, low + 1);
        const auto y = [&](double power) { return latencies.y((power - low) / (high - low)); };
        for (int power = low; power <= high; ++power) level(y(power), short_time(std::pow(10, power)));
        const auto curve = [&](std::string_view style, std::chrono::nanoseconds bench_period::*time) {
            out_ << "<path class='" << style << "' d='";
            char command = 'M';
            for (const auto& one : report_.periods) {
                if (one.ops > 0) point(command, one, y(exponent(one.*time)));
                command = one.ops > 0 ? 'L' : 'M';
            }
            out_ << "'/>\n";
        };
        curve("max", &bench_period::max);
        curve("p99", &bench_period::p99);
        curve("p50", &bench_period::p50);
    }

    void mark_failures() {
        for (const auto& one : report_.periods) {
            if (one.errors == 0) continue;
            for (const panel& in : {throughput, latencies}) {
                out_ << "<rect class='failure' x='" << x(one.from) << "' y='" << in.top << "' width='"
                     << x(one.to) - x(one.from) << "' height='" << in.bottom - in.top << "'><title>" << one.errors
                     << " failed</title></rect>\n";
            }
        }
        if (report_.tally.errors > 0) label(margin, page_height - 16, error_summary(report_.tally));
    }

    void mark_failovers() {
        double taken = 0;  // where the last label ends
        for (const bench_failover& one : report_.failovers) {
            for (const panel& in : {throughput, latencies}) line("failover", x(one.at), in.top, x(one.at), in.bottom);
            const std::string text = "failover to " + one.primary;
            const double width = letter_width * static_cast<double>(text.size());
            const double begin = std::max(left, std::min(x(one.at) - width / 2, right - width));
            if (begin < taken) continue;
            label(begin + width / 2, throughput.bottom + 17, text, "text-anchor='middle'");
            taken = begin + width;
        }
    }

    const bench_report& report_;
    double seconds_;
    std::ostringstream out_;
};

}  // namespace
}  // namespace bench_plot_detail

std::string to_svg(std::string_view title, const bench_report& report) {
    return bench_plot_detail::drawing{report}.document(title);
}

}  // namespace valkeyxx::cli
