// Polling with a deadline.
#include <valkeyxx/testing/poll.hpp>

#include <algorithm>
#include <cstdlib>
#include <string>
#include <thread>

namespace valkeyxx::testing {

namespace {

using clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds shortest{1};
constexpr std::chrono::milliseconds longest{25};

double read_time_factor() {
    const char* text = std::getenv("VALKEYXX_TEST_TIME_FACTOR");
    if (text == nullptr || *text == '\0') return 1.0;
    char* end = nullptr;
    const double factor = std::strtod(text, &end);
    if (*end != '\0' || !(factor > 0.0)) {
        throw std::invalid_argument(std::string("VALKEYXX_TEST_TIME_FACTOR is not a positive number: ") + text);
    }
    return factor;
}

}  // namespace

double time_factor() {
    static const double factor = read_time_factor();
    return factor;
}

std::chrono::milliseconds stretched(time_span limit) {
    constexpr time_span for_ever = std::chrono::years{1};
    return std::clamp<time_span>(limit * time_factor(), -for_ever, for_ever);
}

void poll_until(std::string_view what, const std::function<bool()>& done, time_span limit) {
    const auto begin = clock::now();
    const auto end = begin + stretched(limit);
    std::string last_error;
    for (;;) {
        try {
            if (done()) return;
        } catch (const give_up&) {
            throw;
        } catch (const std::exception& error) {
            last_error = error.what();
        }
        if (clock::now() > end) {
            auto text = "timed out after " + std::to_string(stretched(limit).count()) + " ms waiting for: ";
            text.append(what);
            if (!last_error.empty()) text += "; last error seen: " + last_error;
            throw std::runtime_error(text);
        }
        // The longer it has taken, the less often: what is waited for needs the processor, too.
        std::this_thread::sleep_for(std::clamp<clock::duration>((clock::now() - begin) / 20, shortest, longest));
    }
}

}  // namespace valkeyxx::testing
