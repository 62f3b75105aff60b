// The yield of src/io/limited_yield.hpp, where threads are run one at a time.
#pragma once

#include "schedule.hpp"

namespace valkeyxx::io {

class limited_yield {
  public:
    static bool allowed() { return true; }
    static void yield() {
        model::running().pause("the end of its yield", [] { return true; });
    }
};

}  // namespace valkeyxx::io
