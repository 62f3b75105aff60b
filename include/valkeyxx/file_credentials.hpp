// Credentials from files that may change, such as a mounted Kubernetes secret.
//
//   c.credentials = vk::file_credentials({.password_file = "/run/secrets/valkey/password", .username = "app"}).value();
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include <valkeyxx/credentials.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// Where file_credentials() finds user and password; an aggregate.
///
/// A file has one line, and at most 64 KiB. Line ends after it (LF, CRLF) and a UTF-8 byte-order mark before it are
/// left out; blanks are kept. UTF-16 is refused, as is any file with a zero byte. So is an empty file: it never makes
/// the client connect without a password. The files should be local: the client waits while they are read.
///
/// Except on Windows, a file may be a pipe, which file_credentials() reads once. It waits up to 60 s for the end of the
/// data, and fails if no program opens a named pipe for writing within the first second.
struct file_credentials_options {
    /// The file with the password or token.
    std::string password_file = {};
    /// The ACL user. Empty: the one in `username_file`, or else the default user.
    std::string username = {};
    /// The file with the name of the ACL user, instead of `username`.
    std::string username_file = {};
    /// Open connections read the files and authenticate again after this time; at most 24 hours. 0: only after
    /// credential_source::changed().
    time_span renew_after = std::chrono::minutes{1};
};

/// A source for `config::credentials` that opens the files by their names for each new connection and each renewal. So
/// they can be replaced, also by changing a symbolic link. It starts no thread.
///
/// Fails with `invalid_argument` if the options are invalid, or if a file cannot be used now. If that happens later,
/// open connections keep their credentials, and new ones are retried. Errors name the file, and never show its
/// contents.
result<std::shared_ptr<credential_source>> file_credentials(file_credentials_options options);

}  // namespace valkeyxx
