// What the scripted server does with a `reply`.
#pragma once

#include <vector>

#include "testing/scripted/answer.hpp"

#include <valkeyxx/testing/reply.hpp>

namespace valkeyxx::testing {

struct reply_access {
    static answer to_answer(const reply& given, bool resp3);
    static bool is_value(const reply& given) { return given.kind_ == reply::kind::value; }
    static bool is_silence(const reply& given) { return given.kind_ == reply::kind::silence; }
    static bool is_null(const reply& given) { return given.resp3_.starts_with('_'); }
    static bool is_error(const reply& given) { return given.resp2_.starts_with('-'); }

    /// The reply to commands that are answered together: their array, or the first silence() or close(). Their delays
    /// add up.
    static reply joined(std::vector<reply> parts);
};

}  // namespace valkeyxx::testing
