// The common options of SET, MSETEX and HSETEX.
#pragma once

#include <valkeyxx/commands/set_if.hpp>

#include "commands/arguments.hpp"

namespace valkeyxx::detail {

inline void add_condition(arguments& args, commands::set_if condition) {
    args.when(condition == commands::set_if::exists, "XX");
    args.when(condition == commands::set_if::does_not_exist, "NX");
}

/// For options with `expiry`, `keep_ttl` and `expire_at`.
template <class Options>
void add_expiry(arguments& args, const Options& options) {
    if (options.expiry) args << "PX" << milliseconds_of(*options.expiry);
    if (options.expire_at) args << "PXAT" << end_of_life(*options.expire_at);
    args.when(options.keep_ttl, "KEEPTTL");
}

}  // namespace valkeyxx::detail
