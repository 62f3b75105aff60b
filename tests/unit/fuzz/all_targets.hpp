// The fuzz targets. Each is the function run() of a file in tests/fuzz/targets. It throws if a property is broken.
#pragma once

#include <string_view>

namespace valkeyxx {

namespace command_file_fuzz {
void run(std::string_view input);
}
namespace decoder_fuzz {
void run(std::string_view input);
}
namespace info_fuzz {
void run(std::string_view input);
}
namespace monitor_line_fuzz {
void run(std::string_view input);
}
namespace proxy_fuzz {
void run(std::string_view input);
}
namespace redirect_fuzz {
void run(std::string_view input);
}
namespace scan_cursor_fuzz {
void run(std::string_view input);
}
namespace sentinel_fuzz {
void run(std::string_view input);
}
namespace topology_fuzz {
void run(std::string_view input);
}
namespace typed_reply_fuzz {
void run(std::string_view input);
}
namespace url_fuzz {
void run(std::string_view input);
}

namespace fuzz {

struct target {
    std::string_view name;
    void (*run)(std::string_view input);
};

inline constexpr target targets[] = {
    {"command_file", command_file_fuzz::run}, {"decoder", decoder_fuzz::run},   {"info", info_fuzz::run},
    {"monitor_line", monitor_line_fuzz::run}, {"proxy", proxy_fuzz::run},       {"redirect", redirect_fuzz::run},
    {"scan_cursor", scan_cursor_fuzz::run},   {"sentinel", sentinel_fuzz::run}, {"topology", topology_fuzz::run},
    {"typed_reply", typed_reply_fuzz::run},   {"url", url_fuzz::run},
};

}  // namespace fuzz
}  // namespace valkeyxx
