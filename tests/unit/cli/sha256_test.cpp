// The digest with which doctor compares passwords.
#include <gtest/gtest.h>

#include <string>

#include "cli/doctor/rules/sha256.hpp"

namespace valkeyxx::cli::health::sha256_test {
namespace {

// The digests are from Python's hashlib. From 56 bytes on, the padding needs another block.
TEST(sha256, is_right_for_each_kind_of_padding) {
    EXPECT_EQ(sha256_text(""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
    EXPECT_EQ(sha256_text("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    EXPECT_EQ(sha256_text(std::string(55, '\xe4')), "591afd84392563295a5ce3c0b9ec611c51a4d33bf9dbfc25a2cd31024cd0e473");
    EXPECT_EQ(sha256_text(std::string(56, '\xe4')), "9abb695f44452a73ac6d50325ce935c38048c8986cd7eeffd087060e7998439b");
    EXPECT_EQ(sha256_text(std::string(64, '\xe4')), "830e2a4adbfaa7ac385815501772be3609595f75f0872883440f404690148f5f");
    EXPECT_EQ(sha256_text(std::string(1000, '\xe4')),
              "771c5283d30f17739bd5b97769fc34902b889b789bfcbb472bc1202107a051f4");
}

}  // namespace
}  // namespace valkeyxx::cli::health::sha256_test
