#include "chaos/waiter.hpp"

#include <optional>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view element_prefix = "element-";
constexpr std::string_view earlier_entry = "element-before";  // in the stream before XREAD is called

// Wherever the command and the protocol put it.
std::optional<std::string> first_element(reply_view reply) {
    if (reply.text().starts_with(element_prefix)) return std::string{reply.text()};
    for (const reply_view each : reply) {
        if (auto found = first_element(each)) return found;
    }
    return std::nullopt;
}

bool lists_as_blocked(std::string_view clients, const std::string& name) {
    std::istringstream lines{std::string{clients}};
    for (std::string line; std::getline(lines, line);) {
        if (line.find(" name=" + name + " ") != std::string::npos && line.find(" flags=b ") != std::string::npos) {
            return true;
        }
    }
    return false;
}

bool is_over(const std::future<result<value>>& call, std::chrono::milliseconds patience = 0ms) {
    return call.wait_for(patience) == std::future_status::ready;
}

}  // namespace

waiter::waiter(std::string name, tally& counts, std::uint64_t seed, plan how, face& feeder, const risks& losses)
    : user{1},
      name_{std::move(name)},
      counts_{counts},
      random_{seed},
      plan_{std::move(how)},
      feeder_{feeder},
      losses_{losses} {}

std::string waiter::description() const {
    return verb() + " of " + name_;
}

bool waiter::round() {
    tag_ = random_.below(tag_count);
    key_ = name_ + tag_text(tag_) + std::to_string(++begun_);
    fed_ = {};
    story_.clear();
    const bool good = block_and_feed();
    ended_ = begun_.load();
    if (!good) rest(50ms);
    return good;
}

bool waiter::block_and_feed() {
    const bool reads = plan_.command == blocks_in::xread;
    const std::chrono::milliseconds idle{random_.below(random_.below(4) == 0 ? 7000 : 1500)};
    const auto from = losses_.now();
    if (reads && !add(std::string{earlier_entry})) return false;
    auto call = block();
    bool has_begun = !reads;  // `$` means the moment at which a server first gets the command
    try {
        if (reads) has_begun = is_seen_blocking(call);
        rest(idle, [&] { return hurried_ == begun_ || is_over(call) || is_abandoned(); });
        feed_until_end(call);
    } catch (...) {
        way_->close();  // or `call` would never be destroyed
        throw;
    }
    const auto reply = call.get();
    const bool lossy = losses_.since(from, tag_);
    if (reply) {
        judge(*reply, has_begun, lossy);
        counts_.add(verb() + (lossy || !has_begun ? ", returned some element" : ", returned the first element"));
        return true;
    }
    const error& why = reply.error();
    counts_.add(verb() + ", " + std::string{to_string(why.which())} + (why.may_have_run() ? ", may have run" : ""));
    if (reads && has_begun &&
        (why == errc::connection_lost || why.server_code() == "MOVED" || why.server_code() == "ASK")) {
        fail("was not sent again (" + why.message() + ")");
    }
    if (!reads && why.executed() == executed::no && fed_.has_added()) {
        story_ += "  it has not run: " + why.message() + "\n";
        const auto head = watched([this] { return feeder_.run({raw("LINDEX", key_, "0")}).front(); });
        if (head && !losses_.since(from, tag_)) judge(*head, true, false);
    }
    return false;
}

// For XREAD the client is new, and has the name of the key: no connection of an earlier round can pass for this call's.
waiter::pending waiter::block() {
    const bool reads = plan_.command == blocks_in::xread;
    if (reads || !way_) {
        plan_.settings.client_name = reads ? key_ : name_;
        plan_.settings.protocol = random_.below(4) == 0 ? 2 : 3;
        // With short slices, more faults and elements fall between two of them.
        plan_.settings.blocking_check_interval = random_.below(4) == 0
                                                     ? config{}.blocking_check_interval
                                                     : std::chrono::milliseconds{random_.between(50, 1000)};
        way_ = make_face(plan_.kind, plan_.settings);
    }
    return std::async(std::launch::async, [this, reads] {
        return way_->run({reads ? raw("XREAD", "BLOCK", "0", "STREAMS", key_, "$") : raw("BLPOP", key_, "0")}).front();
    });
}

bool waiter::is_seen_blocking(const pending& call) {
    for (int look = 0; look < 20 && hurried_ != begun_ && !is_over(call, 25ms); ++look) {
        const auto clients = watched([this] { return feeder_.run_on(raw("CLIENT", "LIST"), on_slot(key_slot(key_))); });
        if (clients && lists_as_blocked(clients->text(), key_)) return true;
    }
    return false;
}

// More than one element: a call that has missed the first then shows it, and one whose element the server has lost
// ends.
void waiter::feed_until_end(pending& call) {
    const auto limit = clock::now() + for_ever();
    for (auto patience = 0ms; !is_over(call, patience); patience = 300ms) {
        if (is_abandoned() || clock::now() > limit) fail("does not end");
        const auto element = std::string{element_prefix} + std::to_string(fed_.next());
        const auto done = add(element);
        if (done) {
            fed_.note(feed::fate::added);
        } else {
            fed_.note(done.error().executed() == executed::no ? feed::fate::not_added : feed::fate::unknown);
        }
        if (fed_.next() < 20) story_ += "  " + element + ": " + (done ? "added" : done.error().message()) + "\n";
    }
}

result<value> waiter::add(const std::string& element) {
    const auto one =
        plan_.command == blocks_in::blpop ? raw("RPUSH", key_, element) : raw("XADD", key_, "*", "is", element);
    return watched([&] { return feeder_.run({one}).front(); });
}

void waiter::judge(reply_view reply, bool has_begun, bool lossy) const {
    const auto element = first_element(reply);
    if (!element) fail("has ended without an element");
    if (*element == earlier_entry) {
        // During a failover, the call may begin at a primary that does not have that entry.
        if (!lossy) fail("has returned an entry that was there before the call");
        return;
    }
    if (!fed_.explains(std::stoul(element->substr(element_prefix.size())), lossy || !has_begun)) {
        fail("has found " + *element + " to be the first");
    }
}

void waiter::fail(const std::string& what) const {
    throw std::runtime_error(verb() + " on " + key_ + " " + what + ":\n" + story_);
}

}  // namespace valkeyxx::chaos
