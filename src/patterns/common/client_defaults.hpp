// The options of a pattern that follow the configuration of its client.
#pragma once

namespace valkeyxx::patterns {

template <class Options, class Client>
[[nodiscard]] Options with_defaults_of(const Client& c, Options options) {
    if (options.confirmed_by == 0) options.confirmed_by = c.confirmed_by();
    return options;
}

}  // namespace valkeyxx::patterns
