// AWS Signature Version 4, for a GET request of "/" that has its signature in the query.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>

#include <valkeyxx/aws_iam.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::secrets {

struct aws_request {
    std::string_view host;
    /// The values are not encoded yet. The names need no encoding.
    std::map<std::string_view, std::string> query;
    std::string_view region;
    std::string_view service;
    std::chrono::seconds valid_for;
};

/// The signed URL, without its scheme. Fails if OpenSSL cannot compute a digest.
result<std::string> presigned(aws_request request, const aws_keys& keys, std::chrono::system_clock::time_point now);

}  // namespace valkeyxx::secrets
