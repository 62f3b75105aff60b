// The text of a key is told from the path of a file.
#include <valkeyxx/detail/key_text.hpp>

#include <gtest/gtest.h>

#include <string>

namespace valkeyxx::detail::key_text_test {
namespace {

TEST(key_text, is_recognized_in_the_forms_in_which_people_pass_it) {
    const std::string body = "MC4CAQAw" + std::string(56, 'x');
    for (const std::string& text :
         {"-----BEGIN PRIVATE KEY-----\n" + body, "\"-----BEGIN EC PRIVATE KEY----- " + body,
          body + "\n-----END PRIVATE KEY-----", body, "  '" + body + "'", "LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0t" + body}) {
        EXPECT_TRUE(is_key_text(text)) << text;
    }
}

TEST(key_text, is_not_a_path) {
    for (const char* path : {"", " ", "key.pem", "Mykey", "/dev/fd/63", R"(C:\keys\private key.pem)",
                             "/var/lib/kubelet/pods/0123456789abcdef0123456789abcdef/volumes/secret/tls/key",
                             "My-keys/0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef.pem"}) {
        EXPECT_FALSE(is_key_text(path)) << path;
    }
}

}  // namespace
}  // namespace valkeyxx::detail::key_text_test
