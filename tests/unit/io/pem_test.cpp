// Each block of a text in PEM is found, or the error says where the text is damaged.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <string>
#include <vector>

#include "io/tls/pem.hpp"

namespace valkeyxx::io::pem_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

std::string block(const std::string& label) {
    return "-----BEGIN " + label + "-----\nhush\n-----END " + label + "-----\n";
}

const std::string certificate = block("CERTIFICATE");
const std::string key = block("EC PRIVATE KEY");

// The certificates as OpenSSL gets them, or the error.
std::string read(const std::string& text) {
    const auto blocks = certificates_in(text);
    if (!blocks) {
        EXPECT_THAT(blocks.error().text(), Not(HasSubstr("hush")));
        return blocks.error().text();
    }
    std::string all;
    for (const pem_block& each : *blocks) all += each.text;
    return all;
}

std::string replaced(const std::string& text, const char* pattern, const char* by) {
    return std::regex_replace(text, std::regex{pattern}, by);
}

TEST(pem, is_read_however_it_was_pasted) {
    const std::string two = certificate + certificate;
    const std::string mark = "\xEF\xBB\xBF";
    const std::vector<std::string> pasted{
        two,
        replaced(two, "\n", "\r\n"),
        replaced(two, "\n", "  \n\t"),
        certificate + "ca: |\n    " + replaced(certificate, "\n", "\n    "),
        mark + certificate + "Issuer: us\n" + mark + certificate,
        replaced(two, "-\n-", "--"),
        replaced(two, "-\n-", "-\xEF\xBB\xBF-"),
        two + '\0',
        "Ours\n-----------\n" + certificate + key + block("EC PARAMETERS") + certificate,
        two + replaced(certificate, ".+", "# $&")};
    for (const std::string& text : pasted) EXPECT_EQ(read(text), two) << text;
    EXPECT_EQ(read(block("TRUSTED CERTIFICATE")), block("TRUSTED CERTIFICATE"));
}

TEST(pem, keeps_the_headers_of_an_encrypted_key) {
    const std::string text = replaced(key, "hush", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nhush");
    EXPECT_EQ(blocks_in("  " + replaced(text, "\n", "\r\n  ")).value().at(0).text, text);
}

TEST(pem, that_is_something_else_is_called_by_its_name) {
    EXPECT_EQ(read(""), "it is empty");
    EXPECT_EQ(read(key), "it has no CERTIFICATE");
    EXPECT_THAT(read("\x30\x82\x01"), HasSubstr("DER"));
    EXPECT_THAT(read("hush"), HasSubstr("not in PEM"));
    EXPECT_THAT(read({"\xFF\xFE-\0-\0", 6}), HasSubstr("UTF-16"));
    EXPECT_THAT(read("LS0tLS1CRUdJTiBQUklWQVRF"), HasSubstr("Base64"));
    EXPECT_THAT(read(replaced(certificate, ".+", "# $&")), HasSubstr("comments"));
}

TEST(pem, names_the_line_of_a_block_that_it_cannot_use) {
    const std::string body = "MII" + std::string(61, 'A') + '\n';
    const std::pair<std::string, const char*> flaws[] = {
        {'"' + certificate + "\"\n", "quotes"},
        {"CA='" + certificate + "'\n", "quotes"},
        {"CA=" + certificate, "text before"},
        {replaced(certificate, "\n", " ") + '\n', "one line"},
        {replaced(certificate, "\n", "") + '\n', "one line"},
        {replaced(certificate, "\n", "\\n") + '\n', "line ends are written"},
        {"-----BEGIN CERTIFICATE-----\nhush\n", "-----END line"},
        {replaced(certificate, "END CERTIFICATE", "END CERT"), "-----END line"},
        {"-----BEGIN CERT\n", "-----BEGIN line"},
        {"-----END CERTIFICATE-----\n", "-----BEGIN line"},
        {body, "-----BEGIN line"},
        {"LS0tLS1CRUdJTiBQUklWQVRF\n", "Base64"},
        {{"-\0-\0-\0\n", 7}, "UTF-16"},
        {block("X509 CRL"), "revoked"},
        {block("PKCS7"), "pkcs7"},
        {block("CERTIFICAT"), "no CERTIFICATE"},
    };
    for (const auto& [flawed, words] : flaws) {
        for (const std::string& after : {std::string{}, certificate}) {
            const std::string said = read((certificate + flawed).append(after));
            EXPECT_THAT(said, StartsWith("line 4: ")) << flawed;
            EXPECT_THAT(said, HasSubstr(words)) << flawed;
        }
    }
}

TEST(pem, knows_encrypted_keys) {
    EXPECT_TRUE(is_encrypted("-----BEGIN ENCRYPTED PRIVATE KEY-----\n"));
    EXPECT_TRUE(is_encrypted("-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n"));
    EXPECT_FALSE(is_encrypted(key));
}

}  // namespace
}  // namespace valkeyxx::io::pem_test
