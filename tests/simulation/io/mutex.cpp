// In the place of the file of src/io: simulated threads run one at a time.
#include "io/mutex.hpp"

void valkeyxx::io::wait_for_mutex(std::mutex& m) noexcept {
    m.lock();
}
