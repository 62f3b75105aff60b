// The limit on open descriptors, of which each node_link takes four.
#pragma once

#include <sys/resource.h>

#include <initializer_list>

namespace valkeyxx::cli {

/// As far as the system allows. If it stays too low, a survey asks fewer nodes at once; elsewhere, the nodes beyond it
/// have that as their error.
inline void raise_file_limit() {
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
    // macOS calls the hard limit infinite, but may refuse more than its OPEN_MAX.
    for (const rlim_t wanted : {files.rlim_max, rlim_t{10'240}}) {
        const rlimit raised{.rlim_cur = wanted, .rlim_max = files.rlim_max};
        if (wanted <= files.rlim_cur || ::setrlimit(RLIMIT_NOFILE, &raised) == 0) return;
    }
}

}  // namespace valkeyxx::cli
