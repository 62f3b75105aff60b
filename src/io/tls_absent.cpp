// tls.hpp in a build without OpenSSL. load() fails, so no client has a tls_context, and no tls_layer is ever made.
#include "io/tls.hpp"

#include <exception>

namespace valkeyxx::io {
namespace {

error no_tls() {
    return {errc::invalid_argument,
            "config::tls: TLS (valkeys://, rediss://) cannot be used, since valkeyxx was built with "
            "-DVALKEYXX_TLS=OFF; build it with OpenSSL, or connect without TLS"};
}

}  // namespace

// NOLINTBEGIN(readability-convert-member-functions-to-static)
tls_context::tls_context(tls_options options) : options_{std::move(options)} {}
result<void> tls_context::load() {
    return no_tls();
}
result<std::unique_ptr<tls_layer>> tls_context::begin(int /*fd*/, const endpoint& /*node*/, calendar_time /*now*/) {
    return no_tls();
}
std::optional<error> tls_context::take_problem() {
    return std::nullopt;
}

tls_layer::~tls_layer() = default;
void tls_layer::deleter::operator()(ssl_st* /*s*/) const noexcept {}
tls_progress tls_layer::shake_hands() {
    std::terminate();
}
void tls_layer::end_sending() noexcept {
    std::terminate();
}
transfer tls_layer::read(std::span<char> /*into*/) noexcept {
    std::terminate();
}
transfer tls_layer::read_held(std::span<char> /*into*/) noexcept {
    std::terminate();
}
transfer tls_layer::read_blocking(std::span<char> /*into*/, std::chrono::milliseconds /*slice*/,
                                  std::mutex& /*held*/) noexcept {
    std::terminate();
}
std::string_view tls_layer::encrypt(std::string_view /*bytes*/) noexcept {
    std::terminate();
}
transfer tls_layer::count_sent(const transfer& /*sent*/) noexcept {
    std::terminate();
}
// NOLINTEND(readability-convert-member-functions-to-static)

}  // namespace valkeyxx::io
