#include "client/connection/catching.hpp"

#include <utility>

namespace valkeyxx::clients {

std::function<endpoint(const endpoint&)> catching(std::function<endpoint(const endpoint&)> remap,
                                                  exception_count thrown) {
    if (!remap) return nullptr;
    return [remap = std::move(remap), thrown = std::move(thrown)](const endpoint& at) {
        try {
            return remap(at);
        } catch (...) {
            ++*thrown;
            return at;
        }
    };
}

std::function<time_span(int)> catching(std::function<time_span(int)> pause, time_span otherwise,
                                       exception_count thrown) {
    if (!pause) return nullptr;
    return [pause = std::move(pause), otherwise, thrown = std::move(thrown)](int retry) {
        try {
            return pause(retry);
        } catch (...) {
            ++*thrown;
            return otherwise;
        }
    };
}

}  // namespace valkeyxx::clients
