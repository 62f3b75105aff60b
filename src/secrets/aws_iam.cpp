#include <valkeyxx/aws_iam.hpp>

#include <algorithm>
#include <new>
#include <string_view>
#include <utility>

#include "base/brief_error.hpp"
#include "secrets/signature_v4.hpp"

namespace valkeyxx::secrets {
namespace {

constexpr std::chrono::minutes token_lifetime{15};
// A connection that is in use keeps the latest token until it is free, so that token must still be valid then.
constexpr std::chrono::minutes latest_renewal{14};

// No error shows a value: a secret may have been put into the wrong member.
error bad_iam(const std::string& what) {
    return {errc::invalid_argument, "aws_iam: " + what};
}

std::string in_lower_case(std::string text) {
    for (char& c : text) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return text;
}

bool is_aws_name(std::string_view text) noexcept {
    return !text.empty() && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

bool has_blanks(std::string_view text) noexcept {
    return std::any_of(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) <= ' '; });
}

// With the names as the services store them.
result<aws_iam_options> normalized(aws_iam_options o) {
    o.cache_name = in_lower_case(std::move(o.cache_name));
    o.user = in_lower_case(std::move(o.user));
    if (!is_aws_name(o.cache_name)) {
        return bad_iam("cache_name must be the name of the cache (letters, digits and hyphens), not its host name");
    }
    if (!is_aws_name(o.region)) return bad_iam("region must be the code of a region, such as eu-west-1");
    if (o.user.empty() || has_blanks(o.user)) {
        return bad_iam("user must be the name of a user of the cache, without blanks or line ends");
    }
    if (o.renew_after.count() <= 0 || o.renew_after > latest_renewal) {
        return bad_iam("renew_after must be more than 0 and at most 14 minutes, since a token is valid for 15");
    }
    return o;
}

result<void> check_keys(const aws_keys& keys) {
    if (keys.access_key_id.empty()) return bad_iam("the keys have no access_key_id");
    if (keys.secret_access_key.empty()) return bad_iam("the keys have no secret_access_key");
    const char* const wrong = has_blanks(keys.access_key_id)       ? "access_key_id"
                              : has_blanks(keys.secret_access_key) ? "secret_access_key"
                              : has_blanks(keys.session_token)     ? "session_token"
                                                                   : nullptr;
    if (wrong != nullptr) return bad_iam(std::string{wrong} + " contains a blank or a line end; remove it");
    return {};
}

// Requires normalized() options.
result<std::string> token_for(const aws_iam_options& o, const aws_keys& keys,
                              std::chrono::system_clock::time_point now) {
    if (const auto usable = check_keys(keys); !usable) return usable.error();
    aws_request request{.host = o.cache_name,
                        .query = {{"Action", "connect"}, {"User", o.user}},
                        .region = o.region,
                        .service = o.service == aws_service::memorydb ? "memorydb" : "elasticache",
                        .valid_for = token_lifetime};
    if (o.service == aws_service::elasticache_serverless) request.query["ResourceType"] = "ServerlessCache";
    return presigned(std::move(request), keys, now);
}

// It may run on a thread of the user, which expects no exception.
result<credentials> signed_with(const aws_iam_options& o, const result<aws_keys>& keys) noexcept try {
    if (!keys) return keys.error();
    auto token = token_for(o, *keys, std::chrono::system_clock::now());
    if (!token) return token.error();
    return credentials{.username = o.user, .password = *std::move(token), .renew_after = o.renew_after};
} catch (const std::bad_alloc&) {
    return base::no_memory(executed::no);
}

}  // namespace
}  // namespace valkeyxx::secrets

namespace valkeyxx {

result<std::string> aws_iam_token(const aws_iam_options& options, const aws_keys& keys,
                                  std::chrono::system_clock::time_point now) {
    const auto cache = secrets::normalized(options);
    if (!cache) return cache.error();
    return secrets::token_for(*cache, keys, now);
}

result<std::shared_ptr<credential_source>> aws_iam_credentials(const aws_iam_options& options,
                                                               std::function<void(aws_keys_answer)> ask) {
    auto checked = secrets::normalized(options);
    if (!checked) return checked.error();
    if (!ask) return secrets::bad_iam("it needs a function that supplies the keys");
    return std::make_shared<credential_source>([cache = *std::move(checked), ask_for_keys = std::move(ask)](
                                                   const endpoint& /*node*/, const credential_source::answer& answer) {
        ask_for_keys([cache, answer](const result<aws_keys>& keys) { answer(secrets::signed_with(cache, keys)); });
    });
}

}  // namespace valkeyxx
