// Traces and metrics with OpenTelemetry.
//
//   14_opentelemetry valkey://127.0.0.1:7000
#include <chrono>
#include <exception>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include <opentelemetry/exporters/ostream/span_exporter_factory.h>
#include <opentelemetry/metrics/provider.h>
#include <opentelemetry/sdk/metrics/meter_provider.h>
#include <opentelemetry/sdk/trace/batch_span_processor_factory.h>
#include <opentelemetry/sdk/trace/batch_span_processor_options.h>
#include <opentelemetry/sdk/trace/tracer_provider.h>
#include <opentelemetry/sdk/trace/tracer_provider_factory.h>
#include <opentelemetry/trace/provider.h>
#include <opentelemetry/trace/scope.h>

#include <valkeyxx/opentelemetry.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace otel = opentelemetry;
namespace cmd = vk::commands;

namespace {

// What every program with OpenTelemetry does once. Yours will have exporters for OTLP.
std::shared_ptr<otel::sdk::trace::TracerProvider> set_up() {
    auto exporter = otel::exporter::trace::OStreamSpanExporterFactory::Create(std::cout);
    std::shared_ptr<otel::sdk::trace::TracerProvider> traces = otel::sdk::trace::TracerProviderFactory::Create(
        otel::sdk::trace::BatchSpanProcessorFactory::Create(std::move(exporter), {}));
    otel::trace::Provider::SetTracerProvider(
        otel::nostd::shared_ptr<otel::trace::TracerProvider>{std::shared_ptr<otel::trace::TracerProvider>{traces}});

    auto metrics = std::make_shared<otel::sdk::metrics::MeterProvider>();
    vk::set_duration_buckets(*metrics);
    otel::metrics::Provider::SetMeterProvider(
        otel::nostd::shared_ptr<otel::metrics::MeterProvider>{std::shared_ptr<otel::metrics::MeterProvider>{metrics}});
    return traces;
}

void trace(const std::string& url) {
    const auto traces = set_up();
    vk::config settings = vk::parse_url(url).value();
    settings.watcher = std::make_shared<vk::opentelemetry_observer>();
    vk::cluster cluster{settings};

    const auto tracer = traces->GetTracer("shop");
    {
        const otel::trace::Scope request{tracer->StartSpan("show user")};
        cluster.execute(cmd::set("user:10", "ada"));
        cluster.execute(cmd::get("user:10"));  // its span is a child of "show user"
    }
    traces->ForceFlush();
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 14_opentelemetry URL\n";
        return 2;
    }
    try {
        trace(argv[1]);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
