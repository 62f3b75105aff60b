// The functions for files, on Windows.
#include <array>
#include <memory>

#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

using file_handle = std::unique_ptr<void, decltype(&::CloseHandle)>;

std::wstring wide_path(const std::string& path) {
    std::wstring wide(path.size(), L'\0');  // no character has more units in UTF-16 than in UTF-8
    const int size = size_for_call(path.size());
    wide.resize(static_cast<std::size_t>(::MultiByteToWideChar(CP_UTF8, 0, path.data(), size, wide.data(), size)));
    return wide;
}

// Opens directories too, and lets other programs replace the file meanwhile. nullptr: see GetLastError().
file_handle open_path(const std::wstring& path, DWORD access) noexcept {
    void* const opened = ::CreateFileW(path.c_str(), access, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
                                       nullptr, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr);
    return {opened == INVALID_HANDLE_VALUE ? nullptr : opened, &::CloseHandle};
}

file_contents failed_read() noexcept {
    return {.failure = {static_cast<int>(::GetLastError()), std::system_category()}};
}

std::uint64_t joined(DWORD high, DWORD low) noexcept {
    return std::uint64_t{high} << 32U | low;
}

}  // namespace

file_version version_of(const std::string& path) {
    const file_handle file = open_path(wide_path(path), FILE_READ_ATTRIBUTES);
    BY_HANDLE_FILE_INFORMATION facts{};
    FILE_BASIC_INFO times{};
    if (!file || ::GetFileInformationByHandle(file.get(), &facts) == 0) return {};
    if (::GetFileInformationByHandleEx(file.get(), FileBasicInfo, &times, sizeof times) == 0) return {};
    constexpr std::int64_t ticks_per_second = 10'000'000;
    const std::int64_t ticks = std::max(times.ChangeTime.QuadPart, times.LastWriteTime.QuadPart);  // FAT has only one
    return {.seconds = ticks / ticks_per_second,
            .nanoseconds = ticks % ticks_per_second * 100,
            .number = joined(facts.nFileIndexHigh, facts.nFileIndexLow),
            .size = static_cast<std::int64_t>(joined(facts.nFileSizeHigh, facts.nFileSizeLow))};
}

file_contents read_regular_file(const std::string& path, std::size_t most) {
    const std::wstring wide = wide_path(path);
    const file_handle file = open_path(wide, GENERIC_READ);
    if (!file) return failed_read();
    if (::GetFileType(file.get()) != FILE_TYPE_DISK) return {.is = file_contents::kind::other};
    BY_HANDLE_FILE_INFORMATION facts{};
    if (::GetFileInformationByHandle(file.get(), &facts) == 0) return failed_read();
    if ((facts.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) != 0) return {.is = file_contents::kind::directory};
    file_contents all;
    std::array<char, 4096> part;
    while (all.bytes.size() <= most) {
        DWORD got = 0;
        if (::ReadFile(file.get(), part.data(), static_cast<DWORD>(part.size()), &got, nullptr) == 0)
            return failed_read();
        if (got == 0) break;
        all.bytes.append(part.data(), got);
    }
    return all;
}

bool is_pipe(const std::string& /*path*/) noexcept {
    return false;
}

file_contents read_pipe(const std::string& /*path*/, std::size_t /*most*/, pipe_limits /*limits*/) {
    return {.is = file_contents::kind::other};
}

}  // namespace valkeyxx::io::system
