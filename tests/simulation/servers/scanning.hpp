// SCAN at a simulated node.
#pragma once

namespace valkeyxx::simulation {

struct call;

namespace scanning {

/// `SCAN cursor COUNT count`, slot by slot as in a cluster of Valkey 8. A page ends with a slot, so its cursor is the
/// next slot with keys.
void page(call& c);

}  // namespace scanning
}  // namespace valkeyxx::simulation
