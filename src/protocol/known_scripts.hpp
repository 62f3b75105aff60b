// The scripts that a server has got on one connection. A later call sends only the digest.
//
// Positions are those of the multiplexer.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace valkeyxx::protocol {

class known_scripts {
  public:
    [[nodiscard]] bool contains(std::string_view digest) const noexcept { return sent_.contains(digest); }

    /// The whole script is sent with the request at `position`.
    void add(std::string_view digest, std::uint64_t position) {
        if (sent_.size() == most) sent_.clear();
        sent_.insert_or_assign(std::string{digest}, position);
    }

    /// The server did not know the script of the request at `position`, so it has lost all that were sent until then.
    /// True: there were any.
    bool lost(std::uint64_t position) noexcept {
        return std::erase_if(sent_, [position](const auto& each) { return each.second <= position; }) != 0;
    }

    /// The server has answered a request with the whole script with `error`. If it has refused the request without
    /// reading the script, the next call sends the script again, and this returns true.
    bool failed(std::string_view digest, std::string_view error) noexcept {
        const auto found = sent_.find(digest);
        if (found == sent_.end() || !may_precede_loading(error)) return false;
        sent_.erase(found);
        return true;
    }

    /// The multiplexer has closed gaps, so requests may have earlier positions now.
    /// @param next  the position that the next request will get
    void moved(std::uint64_t next) noexcept {
        for (auto& each : sent_) each.second = std::min(each.second, next - 1);
    }

    /// The error to report for a call of the script that the server has answered with `error`. A server does not keep a
    /// script that does not compile, and answers the calls behind the first with NOSCRIPT.
    std::string_view explain(std::string_view digest, std::string_view error) {
        if (error.starts_with("NOSCRIPT ")) {
            const auto known = broken_.find(digest);
            return known != broken_.end() ? std::string_view{known->second} : error;
        }
        if (does_not_compile(error)) {
            if (broken_.size() == most) broken_.clear();
            broken_.insert_or_assign(std::string{digest}, std::string{error});
        }
        return error;
    }

    void clear() noexcept {
        sent_.clear();
        broken_.clear();
    }

  private:
    static constexpr std::size_t most = 500;  // servers that drop old scripts keep this many

    // A running script can return these errors, too. Sending it again then costs only its bytes.
    static bool may_precede_loading(std::string_view error) noexcept {
        constexpr auto codes = std::to_array<std::string_view>(
            {"ASK", "BUSY", "CLUSTERDOWN", "CROSSSLOT", "LOADING", "MASTERDOWN", "MISCONF", "MOVED", "NOAUTH", "NOPERM",
             "NOREPLICAS", "OOM", "READONLY", "REDIRECT", "TRYAGAIN"});
        return std::ranges::find(codes, error.substr(0, error.find(' '))) != codes.end();
    }

    // The first line of a script (#!) names its engine and flags. Errors of a running script end with its name.
    static bool does_not_compile(std::string_view error) noexcept {
        const auto has = [error](std::string_view words) { return error.find(words) != std::string_view::npos; };
        return error.starts_with("ERR Error compiling script") ||
               error.starts_with("ERR Could not find scripting engine") ||
               (error.starts_with("ERR ") && has(" shebang") && !has(" script: "));
    }

    std::map<std::string, std::uint64_t, std::less<>> sent_;
    std::map<std::string, std::string, std::less<>> broken_;  // the errors of scripts that do not compile
};

}  // namespace valkeyxx::protocol
