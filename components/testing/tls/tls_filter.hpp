// TLS between clients and a proxy, whose other filters and whose server see plain text.
#pragma once

#include <memory>

#include "testing/proxy/link_filter.hpp"
#include "testing/tls/certificates.hpp"

struct ssl_ctx_st;

namespace valkeyxx::testing {

std::shared_ptr<ssl_ctx_st> tls_server_context(const certificate_files& own);

/// Replicas and sentinels use the same port without TLS. A connection without TLS is closed as soon as the inner filter
/// finds it to be that of a client.
link_filters behind_tls(std::shared_ptr<ssl_ctx_st> context, link_filters inner);

}  // namespace valkeyxx::testing
