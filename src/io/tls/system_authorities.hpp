// The certificate authorities of the system. Parsing them takes long, so all clients of a process share one store.
#pragma once

#include <string>
#include <vector>

#include "io/file_state.hpp"

struct ssl_ctx_st;
struct x509_store_st;

namespace valkeyxx::io {

class system_authorities {
  public:
    /// Finds them as OpenSSL does: by SSL_CERT_FILE and SSL_CERT_DIR, or else in its default places. A system with
    /// a store of its own has that in their place.
    system_authorities();

    /// The bundle and the directories, but not the files in these. The store of the system counts as one file.
    [[nodiscard]] std::vector<file_state> look_at_files() const;

    /// Makes connections trust the authorities. They are parsed again if any of their files has changed.
    /// @return false if there is a bundle that cannot be read now: only the directories are trusted then
    [[nodiscard]] bool apply_to(ssl_ctx_st* c);
    /// After apply_to(): why some certificates of the bundle may not be trusted; empty if all are.
    [[nodiscard]] const std::string& flaw() const noexcept { return flaw_; }

  private:
    [[nodiscard]] std::vector<file_state> look_at_all_files() const;
    [[nodiscard]] bool read_bundle(x509_store_st* into, bool is_empty);

    bool uses_store_ = false;  // of the system
    std::string bundle_;
    std::string flaw_;
    std::vector<std::string> directories_;
};

}  // namespace valkeyxx::io
