// IAM authentication for Amazon ElastiCache and MemoryDB. Tokens are signed locally (Signature Version 4), with keys
// that your function supplies. It is tested with published tokens, but not with the services themselves.
//
//   const vk::aws_iam_options cache{.cache_name = "orders", .region = "eu-west-1", .user = "app"};
//   c.credentials = vk::aws_iam_credentials(cache, [](auto answer) { answer(current_keys()); }).value();
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <valkeyxx/credentials.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// The service that checks the token.
enum class aws_service : std::uint8_t {
    elasticache,             ///< a replication group of ElastiCache
    elasticache_serverless,  ///< a serverless cache of ElastiCache
    memorydb,                ///< a cluster of MemoryDB
};

/// What a token is for; an aggregate.
struct aws_iam_options {
    aws_service service = aws_service::elasticache;
    /// The ID of the replication group, or the name of the serverless cache or MemoryDB cluster; not its host name. It
    /// is converted to lower case, as the services do.
    std::string cache_name = {};
    /// Such as "eu-west-1".
    std::string region = {};
    /// The user of the cache, whose authentication mode is IAM. It is converted to lower case, too.
    std::string user = {};
    /// Open connections authenticate with a new token after this time: more than 0, and at most 14 minutes. A token is
    /// valid for 15 minutes, and the services close a connection 12 hours after it has last authenticated.
    time_span renew_after = std::chrono::minutes{10};
};

/// The keys of an IAM user or role. They do not appear in errors, logs or metrics.
struct aws_keys {
    std::string access_key_id = {};
    std::string secret_access_key = {};
    std::string session_token = {};  ///< of temporary keys; otherwise empty
};

/// The function that receives the keys, or an error. The rules of credential_source::answer apply.
using aws_keys_answer = std::function<void(result<aws_keys>)>;

/// A source for `config::credentials` that signs a token for each new connection and each renewal. It makes no
/// network requests, reads no files or environment variables, and keeps no keys. The services also require TLS.
///
/// Fails with `invalid_argument` if the options are invalid, or if `ask` is empty.
/// @param ask  supplies the current keys for each token, so it should have them in memory. It runs as the function of a
///   credential_source does, and should not block: to fetch keys, keep the answer and call it later.
result<std::shared_ptr<credential_source>> aws_iam_credentials(const aws_iam_options& options,
                                                               std::function<void(aws_keys_answer)> ask);

/// One token, which serves as the password for 15 minutes from `now` on. Fails with `invalid_argument` if the options
/// or keys are invalid. Thread-safe.
result<std::string> aws_iam_token(const aws_iam_options& options, const aws_keys& keys,
                                  std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

}  // namespace valkeyxx
