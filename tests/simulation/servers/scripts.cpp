#include "servers/scripts.hpp"

#include <map>

#include "command_core/digest.hpp"
#include "features/exactly_once/once_script.hpp"
#include "servers/once.hpp"
#include "servers/refusals.hpp"
#include "servers/replies.hpp"
#include "servers/server.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::scripts {
namespace {

constexpr int flushed_percent = 3;  // somebody has called SCRIPT FLUSH
constexpr int fails_percent = 10;

void fail(call& c, const std::string& why) {
    c.w.commands.told(c.number, why);
    reply::error(c.out, why);
}

const std::string& digest_of(std::string_view text) {
    static thread_local std::map<std::string, std::string, std::less<>> known;
    const auto found = known.find(text);
    return found != known.end() ? found->second : known.emplace(text, sha1_of(text)).first->second;
}

}  // namespace

bool run_own(call& c, bool has_written) {
    // The command inside is refused like any other, and its words are passed on.
    const auto why = has_written ? std::nullopt : refusal(c, writes | needs_memory | while_loading | while_busy);
    if (why) {
        fail(c, *why + " script: 0123, on @user_script:1.");
        return false;
    }
    const std::int64_t size = append_to(c, c.words.back());
    executed(c, size);
    if (c.w.random.percent(fails_percent)) {
        static const std::vector<std::string> own{"TRYAGAIN quota used up", "MOVED to another shelf",
                                                  "READONLY is this", "LOADING takes too long", "ERR no more"};
        fail(c, own[c.w.random.below(own.size())]);
    } else {
        reply::integer(c.out, c.number * reply_unit + size);
    }
    return true;
}

void manage(call& c) {
    if (c.word(1) == "LOAD")
        return reply::bulk(c.out, c.n.scripts.try_emplace(digest_of(c.word(2)), c.word(2)).first->first);
    c.n.scripts.clear();
    reply::simple(c.out, "OK");
}

void run(call& c) {
    if (c.words[0] == "EVAL_RO") return once::find_outcome(c);
    // The record keeps its reply, as if it had been used again.
    if (c.words[1] == features::the_trimming_script()) return reply::integer(c.out, 0);
    if (c.words[0] == "EVAL") {
        c.n.scripts.try_emplace(digest_of(c.words[1]), c.words[1]);
    } else if (!c.n.scripts.contains(c.words[1]) || c.w.random.percent(flushed_percent)) {
        c.n.scripts.clear();
        c.for_each_number([&c](command_number n) { c.w.commands.asked_for_more(n); });
        reply::error(c.out, "NOSCRIPT No matching script.");
        return;
    }
    const std::string_view script = c.words[0] == "EVAL" ? c.words[1] : c.n.scripts.find(c.words[1])->second;
    if (once::is_script(script)) {
        once::run(c);
    } else if (script == reading_text) {
        reply::bulk(c.out, c.n.read(c.keys[0]));
    } else {
        run_own(c, false);
    }
}

}  // namespace valkeyxx::simulation::scripts
