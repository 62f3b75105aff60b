// The options about keys that `sample` and `doctor` share.
#pragma once

#include <string>

#include <CLI/App.hpp>

#include "cli/options/duration.hpp"
#include "cli/sample/key_sample.hpp"

namespace valkeyxx::cli::sample {

/// The plan must live as long as the subcommand.
inline void add_options(CLI::App& app, sample_plan& plan, const std::string& default_time) {
    app.add_flag("--big-keys", plan.big, "Look for the keys that take the most memory");
    app.add_flag("--hot-keys", plan.hot,
                 "Look for the most used keys; without an LFU policy, with MONITOR for up to a second");
    app.add_option("--match", plan.match, "Sample only keys that match, such as 'user:*'")->type_name("PATTERN");
    app.add_option("--rate", plan.rate, "Keys to sample per second on each primary (default: 5000)")
        ->check(CLI::Range(1, 10'000'000));
    const auto set_time = [&plan](const std::string& text) {
        const auto time = parse_duration(text);
        if (!time) throw CLI::ValidationError{"--sample-time", "expected a time such as 500ms, 5s or 2m"};
        plan.time = *time;
    };
    app.add_option_function<std::string>("--sample-time", set_time,
                                         "When to stop sampling (default: " + default_time + ")")
        ->type_name("TIME");
}

}  // namespace valkeyxx::cli::sample
