#include <valkeyxx/topology_refresh.hpp>

#include <array>
#include <string_view>
#include <utility>

namespace valkeyxx {

command<void> topology_refresh() {
    encoded_command unsent{std::array<std::string_view, 1>{"topology_refresh"}};  // the name in errors
    unsent.stand_for_refresh();
    return command<void>{std::move(unsent)};
}

}  // namespace valkeyxx
