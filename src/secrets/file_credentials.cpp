#include <valkeyxx/file_credentials.hpp>

#include <optional>
#include <string>
#include <utility>

#include "io/system/system.hpp"
#include "secrets/secret_file.hpp"

namespace valkeyxx::secrets {
namespace {

error bad_file_option(const std::string& what) {
    return {errc::invalid_argument, "file_credentials: " + what};
}

result<std::string> user_in(const file_credentials_options& o, io::reading when) {
    if (o.username_file.empty()) return o.username;
    return read_secret("username_file", o.username_file, when);
}

// Kubernetes replaces both files in one step, which may come between two reads. The password belongs to the user if
// the user is the same before and after it was read.
result<credentials> read_credentials(const file_credentials_options& o, io::reading when,
                                     const std::optional<std::string>& fixed_password = {}) {
    constexpr int most_tries = 3;
    for (int tries = 0; tries < most_tries; ++tries) {
        auto user = user_in(o, when);
        if (!user) return user.error();
        auto password =
            fixed_password ? result<std::string>{*fixed_password} : read_secret("password_file", o.password_file, when);
        if (!password) return password.error();
        if (const auto after = user_in(o, when); after && *after == *user) {
            return credentials{
                .username = *std::move(user), .password = *std::move(password), .renew_after = o.renew_after};
        }
    }
    return error{errc::invalid_argument, "username_file \"" + o.username_file + "\" changes each time it is read"};
}

}  // namespace
}  // namespace valkeyxx::secrets

namespace valkeyxx {

result<std::shared_ptr<credential_source>> file_credentials(file_credentials_options options) {
    using secrets::bad_file_option;
    if (options.password_file.empty()) return bad_file_option("password_file is not set");
    if (!options.username.empty() && !options.username_file.empty()) {
        return bad_file_option("username and username_file are both set; remove one of them");
    }
    if (options.renew_after.count() < 0 || options.renew_after > std::chrono::hours{24}) {
        return bad_file_option("renew_after must be from 0 to 24 hours");
    }
    const auto first = secrets::read_credentials(options, io::reading::first);
    if (!first) return bad_file_option(first.error().text());
    // What a later source reads from the same named pipe may be meant for other servers.
    std::optional<std::string> fixed_password;
    if (io::system::is_pipe(options.password_file)) fixed_password = first->password;
    if (io::system::is_pipe(options.username_file)) {
        options.username = first->username;
        options.username_file.clear();
    }
    return std::make_shared<credential_source>([files = std::move(options), fixed_password](
                                                   const endpoint& /*node*/, const credential_source::answer& answer) {
        answer(secrets::read_credentials(files, io::reading::again, fixed_password));
    });
}

}  // namespace valkeyxx
