// Traces and metrics of clients for OpenTelemetry, by its conventions for databases. docs/observing.md lists
// them.
//
//   config.watcher = std::make_shared<vk::opentelemetry_observer>();
//   vk::cluster cluster{config};
//
// Link with valkeyxx::opentelemetry.
#pragma once

#include <memory>
#include <string>

#include <opentelemetry/metrics/meter_provider.h>
#include <opentelemetry/nostd/shared_ptr.h>
#include <opentelemetry/trace/tracer_provider.h>
#include <opentelemetry/version.h>

#include <valkeyxx/observer.hpp>

OPENTELEMETRY_BEGIN_NAMESPACE
namespace sdk::metrics {
class MeterProvider;
}  // namespace sdk::metrics
OPENTELEMETRY_END_NAMESPACE

namespace valkeyxx {

struct opentelemetry_options {
    /// Create a span for each call: a command, a transaction or a pipeline.
    bool traces = true;
    /// Measure the duration of each call.
    bool metrics = true;
    /// Create further spans below that of the call: for each command of a pipeline, and for each part of a command for
    /// several nodes.
    bool parts = false;
    /// The value of `db.system.name`. Some tools recognize only "redis".
    std::string system = "valkey";
    /// Where spans and metrics go. nullptr: to the global providers that are set when the observer is created.
    ::opentelemetry::nostd::shared_ptr<::opentelemetry::trace::TracerProvider> tracer_provider = {};
    ::opentelemetry::nostd::shared_ptr<::opentelemetry::metrics::MeterProvider> meter_provider = {};
};

/// An observer that creates spans and measures durations for one or more clients. Thread-safe. Nothing that it exports
/// contains keys, values or other arguments of commands, except for the names of functions and the digests of scripts.
///
/// Spans end while the client holds its lock, so their processor must not export them at once: use a
/// BatchSpanProcessor.
class opentelemetry_observer final : public observer {
  public:
    explicit opentelemetry_observer(opentelemetry_options options = {});
    ~opentelemetry_observer() override;

    [[nodiscard]] bool wants_commands() const override;
    [[nodiscard]] bool wants_starts() const override;
    void* command_started(const started_command& what) override;
    void command_sent(const sent_command& what) override;
    void command_repeated(const repeated_command& what) override;
    void command_ended(const ended_command& what) override;
    void* pipeline_started(const started_pipeline& what) override;
    void pipeline_ended(void* started) override;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

/// Sets the buckets that the conventions recommend for durations: from 1 ms to 10 s. The buckets that the SDK uses
/// otherwise are for milliseconds. Call it before the first opentelemetry_observer is created.
void set_duration_buckets(::opentelemetry::sdk::metrics::MeterProvider& provider);

}  // namespace valkeyxx
