#include "servers/server.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>

#include "servers/blocking.hpp"
#include "servers/cluster_words.hpp"
#include "servers/notifications.hpp"
#include "servers/once.hpp"
#include "servers/refusals.hpp"
#include "servers/replies.hpp"
#include "servers/server_commands.hpp"
#include "servers/transactions.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

// Why this node does not run a command, and where it sends the client instead.
struct rejection {
    std::string text;
    int to = nobody;
};

rejection to(const call& c, const char* word, std::uint16_t slot, int target) {
    return {std::string{word} + " " + std::to_string(slot) + " " + words::address_of(c.w, c.n, target), target};
}

// The command's slot is on its way to `target`, and so many of its keys are not here.
std::optional<rejection> while_leaving(const call& c, std::size_t missing, int target) {
    if (missing == 0) return std::nullopt;
    if (missing < c.keys.size()) return rejection{"TRYAGAIN Multiple keys request during rehashing of slot"};
    return to(c, "ASK", *c.slot, target);
}

// Without a cluster.
std::optional<rejection> to_primary(const call& c, unsigned traits) {
    const bool needs_primary = (traits & writes) != 0 || ((traits & reads) != 0 && !c.s.read_only);
    if (c.n.is_primary() || !c.s.takes_redirect || !needs_primary) return std::nullopt;
    return rejection{"REDIRECT " + words::address_of(c.w, c.n, c.n.primary)};
}

// As the servers' getNodeByQuery; nullopt: it runs the command.
std::optional<rejection> redirect(call& c, unsigned traits) {
    if (c.w.settings.single) return to_primary(c, traits);
    if (c.crosses_slots) return rejection{"CROSSSLOT Keys in request don't hash to the same slot"};
    const std::uint16_t slot = *c.slot;
    const chunk_index chunk = c.w.keys.chunk_of(slot);
    if (const auto lie = c.n.lies.find(chunk); lie != c.n.lies.end()) {
        if (lie->second != nobody) return to(c, "MOVED", slot, lie->second);
        return rejection{"MOVED " + std::to_string(slot) + " " + nowhere.text()};
    }
    const int owner = c.n.sees.owner(chunk);
    if (owner == nobody || c.n.reset) return rejection{"CLUSTERDOWN Hash slot not served"};
    if (c.n.cluster_down()) return rejection{"CLUSTERDOWN The cluster is down"};
    const auto missing = static_cast<std::size_t>(
        std::count_if(c.keys.begin(), c.keys.end(), [&](std::size_t k) { return c.n.read(k).empty(); }));
    if (owner == c.n.index()) {
        const auto leaving = c.n.migrating.find(chunk);
        return leaving == c.n.migrating.end() ? std::nullopt : while_leaving(c, missing, leaving->second);
    }
    if (c.s.asking && c.n.importing.contains(chunk)) {
        if (c.keys.size() < 2 || missing == 0) return std::nullopt;
        return rejection{"TRYAGAIN Multiple keys request during rehashing of slot"};
    }
    const bool is_old = c.s.given_up || c.s.resumed_at == scheduler::now();
    if (c.n.importing.contains(chunk) && !c.s.asked_in_vain && !is_old && !c.w.reads.is_primary_in_map(c.n, slot))
        c.w.commands.unasked(c.number, c.n.index());
    if ((traits & shard_channels) != 0 && c.n.primary == owner) return std::nullopt;
    const bool may_read = c.s.read_only && (traits & reads) != 0 && (traits & writes) == 0 && c.n.primary == owner;
    if (!may_read) return to(c, "MOVED", slot, owner);
    const departure* const leaving = c.n.departure_of(chunk);
    if (leaving == nullptr) return std::nullopt;
    return leaving->done ? to(c, "MOVED", slot, leaving->to) : while_leaving(c, missing, leaving->to);
}

std::string lower_name(const known_command& k) {
    std::string name{k.name};
    for (char& letter : name) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    return name;
}

// @param traits  become those of the whole transaction, if the command is EXEC
std::optional<rejection> rejected(call& c, const known_command& k, unsigned& traits) {
    if (needs_login(c, k)) return rejection{"NOAUTH Authentication required."};
    if (c.s.in_transaction && k.run == notifications::watch)
        return rejection{"ERR Command not allowed inside a transaction"};
    if (auto why = forbidden(c, k)) return rejection{*std::move(why)};
    add_keys(c, c.words, traits);
    if (k.run == transactions::run) traits = transactions::gather(c, traits);
    if (c.slot) {
        if (auto elsewhere = redirect(c, traits)) return elsewhere;
    }
    // In a transaction nothing is queued when memory is full.
    if (transactions::queues(c, k)) traits |= needs_memory;
    if (auto why = refusal(c, traits)) {
        if (c.words[0] == "ROLE") c.s.was_refused_role = true;
        return rejection{*std::move(why)};
    }
    if (c.s.protocol == 2 && c.s.subscribed() && (traits & while_subscribed) == 0) {
        return rejection{"ERR Can't execute '" + lower_name(k) +
                         "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"};
    }
    if (k.run == notifications::unsubscribe && !c.s.subscribed()) {
        return rejection{"NOSUB '" + lower_name(k) + "' command executed not in subscribed mode"};
    }
    return std::nullopt;
}

void refuse(call& c, const known_command& k, const rejection& why) {
    const bool in_transaction = c.w.commands.known(c.number) && c.w.commands.of(c.number).transaction != 0;
    if (why.text.starts_with("MOVED")) {
        if (why.to != nobody && !in_transaction && k.run != transactions::run) {
            c.w.told.moved(c.number, *c.slot, c.n.index(), why.to);
        } else {
            c.w.told.forget();  // of a transaction only the first refusal counts
        }
    }
    c.for_each_number([&](command_number n) {
        if (why.to != nobody) {
            c.w.commands.redirected(n, why.to, why.text.starts_with("ASK"));
        } else {
            c.w.commands.refused(n, why.text);
        }
    });
    reply::error(c.out, transactions::refused(c, k, why.text));
}

void execute(call& c, const known_command& k) {
    const std::int64_t before = c.n.stream.now.offset;
    k.run(c);
    // A write that had to wait for its element is replicated only after this step.
    const bool was_served = c.s.was_blocked && c.s.was_blocked->waits_for == blockage::reason::element;
    const bool counts = c.w.settings.waits_for_all || c.n.stream.now.offset != before;
    if (counts && !was_served) c.s.written_up_to = c.n.stream.now.offset;
    notifications::after_run(c, k);
}

void run(call& c, const known_command& k) {
    if (c.s.was_blocked && blocking::ends_now(c)) return;
    unsigned traits = k.traits;
    if (const auto why = rejected(c, k, traits)) {
        if (k.name == "ASKING") c.s.asked_in_vain = true;
        refuse(c, k, *why);
    } else if (blocking::postpone(c, traits)) {
        return;
    } else if (transactions::queues(c, k)) {
        transactions::queue(c);
    } else {
        execute(c, k);
    }
}

}  // namespace

bool serves(call& c, unsigned traits) {
    return !c.slot || !redirect(c, traits);
}

command_number number_in(std::string_view word) noexcept {
    command_number n = 0;
    if (const auto mark = word.rfind('#'); mark != std::string_view::npos) {
        std::from_chars(word.data() + mark + 1, word.data() + word.size(), n);
    }
    return n;
}

bool answer_oddly(world& w, server_session& s, const std::vector<std::string_view>& words, std::string& out) {
    const auto& odd = w.settings.odd;
    if (!odd || !odd->concerns(words)) return false;
    ++w.odd_answers;
    w.log([&] { return "an odd answer to " + std::string{words[0]}; });
    if (odd->how == plan::oddity::answer::nonsense) reply::simple(out, "NONSENSE");
    if (odd->how == plan::oddity::answer::error) reply::error(out, "ERR unknown command '" + odd->words.front() + "'");
    s.closes = odd->how == plan::oddity::answer::hang_up;
    if (s.closes) out.clear();  // Earlier replies are lost, too.
    return true;
}

void answer(world& w, node& n, server_session& s, const std::vector<std::string_view>& words, std::string& out) {
    if (answer_oddly(w, s, words, out)) return;
    const std::size_t before = out.size();
    // Only the client itself sends EXISTS. It takes the key from a refused script, along with the number in that key.
    call c{w, n, s, words, out, words[0] == "EXISTS" ? 0 : number_in(words.back())};
    if (w.settings.replica_reads) {
        w.nodes.replicate(n);  // otherwise only as often as news is passed on
        w.reads.compare_map();
    }
    once::read_commands(c);
    c.for_each_number([&](command_number each) { w.commands.arrived(each, n.index(), c.recorded); });
    w.told.arrived(c.number, n.index());
    const bool was_asking = s.asking;
    const bool in_vain = s.asked_in_vain;
    const bool was_tracking = s.tracks_next;
    if (const known_command* k = find_command(words[0])) {
        run(c, *k);
    } else {
        reply::error(out, "ERR unknown command '" + std::string{words[0]} + "', with args beginning with: ");
    }
    // These hold for the next command, or up to the end of the transaction.
    if (!s.in_transaction && !s.blocked) {
        if (was_asking) s.asking = false;
        if (in_vain) s.asked_in_vain = false;
        if (was_tracking && words[0] != "CLIENT") s.tracks_next = false;
    }
    if (const std::string_view reply = std::string_view{out}.substr(before); reply.starts_with('-')) {
        w.commands.note_error(reply.substr(1));
        if (words[0] == "CLIENT" && (c.word(1) == "LIST" || c.word(1) == "KILL") && reply.starts_with("-NOPERM"))
            w.commands.note_lack_of_client_rights();
    }
    if (w.on_answer) w.on_answer(c, std::string_view{out}.substr(before));
    w.log([&] {
        std::string line =
            n.name() + (s.connection != nullptr ? " <" + std::to_string(s.connection->number()) : " <other");
        for (const auto word : words) line.append(" ").append(word.substr(0, 40));
        line += s.blocked ? "  waits" : "  > " + out.substr(before, 60);
        std::replace_if(
            line.begin(), line.end(), [](char ch) { return ch == '\r' || ch == '\n'; }, ' ');
        return line;
    });
}

}  // namespace valkeyxx::simulation
