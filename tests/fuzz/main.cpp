// The entry point for libFuzzer. The build names the target. An exception that leaves it is a finding.
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace valkeyxx::VALKEYXX_FUZZ_TARGET {  // NOLINT(readability-identifier-naming): a macro of the build
void run(std::string_view input);
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    valkeyxx::VALKEYXX_FUZZ_TARGET::run({reinterpret_cast<const char*>(data), size});
    return 0;
}
