// Turns the reply to EXEC into a result for each command of the transaction.
#include <new>
#include <string>
#include <vector>

#include "command_core/table.hpp"
#include "command_core/without_keys.hpp"
#include "resp/size_reply.hpp"
#include "routing/request_text.hpp"
#include "routing/results/result_writer.hpp"
#include "routing/retry/needed_version.hpp"

#include <valkeyxx/transaction.hpp>

namespace valkeyxx::detail {

result<pipeline_result> read_transaction(const transaction& t, reply_view reply) noexcept try {
    if (reply.is_null()) {
        return error{{.code = errc::transaction_conflict,
                      .text = "a watched key was changed: the transaction did not run",
                      .command = "EXEC"}};
    }
    if (!reply.is_aggregate() || reply.size() != t.sent_) {
        return error{{.code = errc::unexpected_reply,
                      .text = "the server answered a transaction of " + std::to_string(t.sent_) +
                              " commands, but not with the same number of replies",
                      .command = "EXEC",
                      .executed = executed::yes}};
    }
    pipeline_result done;
    result_writer out{done, t.size(), t.origins_};
    out.reserve_for(reply);
    auto next = reply.begin();
    std::size_t nth = 0;
    std::vector<std::string_view> requests;  // parsed only for errors and hints
    const auto request = [&] {
        if (requests.empty()) requests = routing::queued_in(t.bytes_);
        return requests[nth];
    };
    for (std::size_t i = 0; i < t.size(); ++i) {
        const listed_command& info = *t.entries_[i].info;
        if (!t.entries_[i].sent) {
            out.store(i, *reply_without_keys(info.id));
            continue;
        }
        if (info.hint != nullptr) out.keep_hint(i, info.hint(request()));
        const reply_view each = *next;
        if (each.is_error()) {
            const error why = routing::read_error_to(request(), each.text());
            out.store(i, why.with(std::string{info.name}, {}, 0, executed::yes));
        } else if (const auto& buffer = t.entries_[i].buffer) {
            resp::size_reply room;
            const auto size = room.fill(*buffer, each);
            size ? out.store(i, *size) : out.store(i, size.error().with(std::string{info.name}, {}, 0, executed::yes));
        } else {
            out.store(i, each);
        }
        ++next;
        ++nth;
    }
    return done;
} catch (const std::bad_alloc&) {
    return error{{.code = errc::out_of_memory, .command = "EXEC", .executed = executed::yes}};
}

}  // namespace valkeyxx::detail
