// The functions for threads, the process and its environment, on Windows.
#include "io/system/system.hpp"
// Needs the types of the header above.
#include <bcrypt.h>

#include <cstdlib>
#include <utility>

namespace valkeyxx::io::system {

std::thread start_thread(std::function<void()> body) {
    static const wchar_t in_our_module = 0;
    HMODULE ours = nullptr;
    // Only fails for code that the system has not loaded, and so does not unload.
    ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN, &in_our_module, &ours);
    return std::thread{std::move(body)};
}

std::int64_t process_id() noexcept {
    return ::GetCurrentProcessId();
}

void on_fork(void (* /*before*/)(), void (* /*in_parent*/)(), void (* /*in_child*/)()) {}

void use_large_pages(char* /*block*/, std::size_t /*size*/) noexcept {}

std::error_code fill_randomly(std::span<unsigned char> bytes) noexcept {
    const auto status =
        ::BCryptGenRandom(nullptr, bytes.data(), static_cast<ULONG>(bytes.size()), BCRYPT_USE_SYSTEM_PREFERRED_RNG);
    return status >= 0 ? std::error_code{} : std::make_error_code(std::errc::io_error);
}

std::optional<std::string> trusted_variable(const char* name) {
    const std::string_view ascii{name};
    const wchar_t* const value = ::_wgetenv(std::wstring{ascii.begin(), ascii.end()}.c_str());
    if (value == nullptr) return std::nullopt;
    const int size = size_for_call(std::wstring_view{value}.size());
    std::string text(3 * static_cast<std::size_t>(size), '\0');
    text.resize(static_cast<std::size_t>(
        ::WideCharToMultiByte(CP_UTF8, 0, value, size, text.data(), size_for_call(text.size()), nullptr, nullptr)));
    return text;
}

}  // namespace valkeyxx::io::system
