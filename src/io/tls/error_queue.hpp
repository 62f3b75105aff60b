// OpenSSL keeps errors in a queue for each thread. The library runs on threads of the program, whose own connections
// seem broken to SSL_get_error() while that queue is not empty.
#pragma once

#include <openssl/err.h>

namespace valkeyxx::io {

/// Looks first, since clearing the queue takes ten times as long.
inline void clear_error_queue() noexcept {
    if (ERR_peek_error() != 0) ERR_clear_error();
}

/// The thread's queue is empty when its scope begins, and after it has ended.
class clean_error_queue {
  public:
    clean_error_queue() noexcept { clear_error_queue(); }
    clean_error_queue(const clean_error_queue&) = delete;
    clean_error_queue& operator=(const clean_error_queue&) = delete;
    ~clean_error_queue() { clear_error_queue(); }
};

}  // namespace valkeyxx::io
