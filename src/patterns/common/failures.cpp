#include "patterns/common/failures.hpp"

#include <algorithm>
#include <array>
#include <new>
#include <string>
#include <string_view>

#include "base/refused_login.hpp"
#include "patterns/common/runner.hpp"

namespace valkeyxx::patterns {
namespace {

bool is_temporary_refusal(const error& why) {
    // The code need not begin the text: an error of WAIT comes after "the write has run, but ...".
    constexpr auto codes =
        std::to_array<std::string_view>({"ASK", "BUSY", "CLUSTERDOWN", "LOADING", "MASTERDOWN", "MISCONF", "MOVED",
                                         "NOREPLICAS", "OOM", "READONLY", "REDIRECT", "TRYAGAIN", "UNBLOCKED"});
    // These come with the code ERR. A script gets the first three while its slot moves.
    constexpr auto phrases = std::to_array<std::string_view>(
        {"non local key", "during rehashing of slot", "slot being trimmed", "while the cluster is down",
         "max number of clients", "WAIT cannot be used with replica"});
    return std::ranges::find(codes, why.server_code()) != codes.end() ||
           std::ranges::any_of(phrases, [&](auto phrase) { return why.text().contains(phrase); });
}

}  // namespace

bool is_outage(const error& why) {
    switch (why.which()) {
        case errc::timed_out:
        case errc::cannot_connect:
        case errc::connection_lost:
        case errc::too_many_redirects:
        case errc::no_topology:
        case errc::slot_not_served:
        case errc::unknown_node:
        case errc::queue_full:
            return true;
        case errc::server_error:
            return is_temporary_refusal(why);
        case errc::authentication_failed:
            return base::awaits_other_credentials(why);
        default:
            return false;
    }
}

bool is_too_large(const error& why) {
    return why == errc::protocol_error && why.text().contains("above the client's limits");
}

error closed_error() {
    return error{errc::client_closed, "the client was closed, or the object that made the call was destroyed"};
}

error closed_error(const error& ended) noexcept try {
    return closed_error().with(ended.command(), ended.node(), ended.attempts(), ended.executed());
} catch (const std::bad_alloc&) {
    return error{{.code = errc::client_closed, .executed = ended.executed()}};
}

error inherited_error() {
    return error{{.code = errc::after_fork}};
}

error cancelled_error() {
    return error{errc::cancelled, "the call was cancelled"};
}

error error_of(const std::exception_ptr& thrown) {
    try {
        std::rethrow_exception(thrown);
    } catch (const exception& e) {
        return e.error();
    } catch (const std::bad_alloc&) {
        return error{{.code = errc::out_of_memory}};
    } catch (const std::exception& e) {
        return error{errc::invalid_argument, std::string{"the call was ended by an exception: "} + e.what()};
    } catch (...) {
        return error{errc::invalid_argument, "the call was ended by an exception"};
    }
}

}  // namespace valkeyxx::patterns
