// What is said of a file in which there is no certificate, or no key.
#include <gtest/gtest.h>

#include <string>

#include "io/tls/pem.hpp"

namespace valkeyxx::io::pem_test {
namespace {

const std::string certificate = "-----BEGIN CERTIFICATE-----\nhush\n-----END CERTIFICATE-----\n";
const std::string key = "-----BEGIN EC PRIVATE KEY-----\nhush\n-----END EC PRIVATE KEY-----\n";

TEST(pem, that_looks_right_has_no_fault) {
    EXPECT_EQ(why_not_pem(certificate, "CERTIFICATE"), "");
    EXPECT_EQ(why_not_pem("words before it\n" + certificate, "CERTIFICATE"), "");
    EXPECT_EQ(why_not_pem("-----BEGIN TRUSTED CERTIFICATE-----\n", "CERTIFICATE"), "");
    for (const std::string kind : {"", "RSA ", "EC ", "ENCRYPTED "}) {
        EXPECT_EQ(why_not_pem("-----BEGIN " + kind + "PRIVATE KEY-----\nx", "PRIVATE KEY"), "") << kind;
    }
    EXPECT_EQ(why_not_pem(certificate + key, "PRIVATE KEY"), "");
}

TEST(pem, that_is_something_else_is_called_by_its_name) {
    EXPECT_EQ(why_not_pem("", "CERTIFICATE"), "it is empty");
    EXPECT_EQ(why_not_pem(key, "CERTIFICATE"), "it has no CERTIFICATE");
    EXPECT_EQ(why_not_pem(certificate, "PRIVATE KEY"), "it has no PRIVATE KEY");
    EXPECT_EQ(why_not_pem("-----BEGIN PUBLIC KEY-----\n", "PRIVATE KEY"), "it has no PRIVATE KEY");
    EXPECT_NE(why_not_pem("\x30\x82\x01", "CERTIFICATE").find("DER"), std::string::npos);
    EXPECT_NE(why_not_pem("hush", "CERTIFICATE").find("not in PEM"), std::string::npos);
    EXPECT_NE(why_not_pem(std::string("\xFF\xFE-\0-\0", 6), "CERTIFICATE").find("UTF-16"), std::string::npos);
    EXPECT_NE(why_not_pem("\xEF\xBB\xBF" + certificate, "CERTIFICATE").find("byte-order mark"), std::string::npos);
    EXPECT_NE(why_not_pem("-----BEGIN CERTIFICATE-----\\nhush\\n", "CERTIFICATE").find("line ends"), std::string::npos);
}

TEST(pem, that_a_shell_or_a_manifest_has_changed_is_explained) {
    const auto says = [](const std::string& text, const std::string& words) {
        const std::string why = why_not_pem(text, "PRIVATE KEY");
        return why.find(words) != std::string::npos && why.find("hush") == std::string::npos;
    };
    EXPECT_TRUE(says("  -----BEGIN PRIVATE KEY-----\n  hush\n  -----END PRIVATE KEY-----\n", "indented"));
    EXPECT_TRUE(says("key: |\n\t" + key, "indented"));
    EXPECT_TRUE(says(certificate + "    " + key, "indented"));
    EXPECT_TRUE(says('"' + key + '"', "quotes"));
    EXPECT_TRUE(says("KEY='" + key + "'", "quotes"));
    EXPECT_TRUE(says("KEY=" + key, "text before"));
    EXPECT_TRUE(says("-----BEGIN PRIVATE KEY----- hush -----END PRIVATE KEY-----\n", "one line"));
    EXPECT_TRUE(says("-----BEGIN PRIVATE KEY-----hush-----END PRIVATE KEY-----", "one line"));
    EXPECT_TRUE(says("LS0tLS1CRUdJTiBQUklWQVRF", "Base64"));
}

TEST(pem, knows_encrypted_keys) {
    EXPECT_TRUE(is_encrypted("-----BEGIN ENCRYPTED PRIVATE KEY-----\n"));
    EXPECT_TRUE(is_encrypted("-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n"));
    EXPECT_FALSE(is_encrypted(key));
}

}  // namespace
}  // namespace valkeyxx::io::pem_test
