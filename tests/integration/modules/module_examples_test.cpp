// The examples for modules do what they say.
#include <gtest/gtest.h>

#include "module_servers.hpp"
#include "support/program.hpp"

namespace valkeyxx::testing::module_examples_test {
namespace {

#ifdef VALKEYXX_EXAMPLES
TEST(module_examples, similar_documents) {
    VALKEYXX_NEEDS_COMMAND("VADD");
    const auto ran =
        run_program({VALKEYXX_EXAMPLES "/similar_documents", empty_module_server(), "how to bake a bread"});
    EXPECT_EQ(ran.exit_code, 0) << ran;
    EXPECT_TRUE(ran.out.starts_with("how to bake bread (0.9")) << ran;
    EXPECT_NE(ran.out.find("\nbread with olives (0."), std::string::npos) << ran;
}

TEST(module_examples, json_bloom_and_search) {
    for (const char* name : {"JSON.SET", "BF.ADD", "FT._LIST"}) VALKEYXX_NEEDS_COMMAND(name);
    EXPECT_EQ(run_program({VALKEYXX_EXAMPLES "/modules", empty_module_server()}),
              (program_result{0, "1 visit\n/about is new\nfilm:alien is from 1979\n", ""}));
    admin{module_port()}({"FT.DROPINDEX", "films"});
}
#endif

}  // namespace
}  // namespace valkeyxx::testing::module_examples_test
