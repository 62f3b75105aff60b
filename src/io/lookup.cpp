#include "io/lookup.hpp"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <deque>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "base/annotated_atomic.hpp"
#include "io/clock.hpp"
#include "io/lookup_turns.hpp"
#include "io/system/system.hpp"
#include "io/thread.hpp"

namespace valkeyxx::io {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

// The errors that Asio's own resolver would return.
std::error_code failure_of(int code) {
    if (const auto special = system::lookup_failure(code)) return special;
    switch (code) {
        case EAI_AGAIN:
            return asio::error::make_error_code(asio::error::host_not_found_try_again);
        case EAI_FAIL:
            return asio::error::make_error_code(asio::error::no_recovery);
        case EAI_MEMORY:
            return std::make_error_code(std::errc::not_enough_memory);
        case EAI_FAMILY:
            return std::make_error_code(std::errc::address_family_not_supported);
        default:  // EAI_NONAME, EAI_NODATA, ...
            return asio::error::make_error_code(asio::error::host_not_found);
    }
}

std::vector<asio::ip::address> addresses_of(const addrinfo* list) {
    std::vector<asio::ip::address> all;
    for (; list != nullptr; list = list->ai_next) {
        tcp::endpoint each;
        if ((list->ai_family != AF_INET && list->ai_family != AF_INET6) || list->ai_addrlen > each.capacity()) continue;
        std::memcpy(each.data(), list->ai_addr, list->ai_addrlen);
        each.resize(list->ai_addrlen);
        all.push_back(each.address());
    }
    return all;
}

found_addresses look_up(const std::string& host) {
    addrinfo hints{};
    hints.ai_family = AF_UNSPEC;
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_protocol = IPPROTO_TCP;
    addrinfo* list = nullptr;
    const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &list);
    if (code != 0) return {.failure = failure_of(code), .all = {}};
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> whole{list, &::freeaddrinfo};
    found_addresses found{.failure = {}, .all = addresses_of(list)};
    if (found.all.empty()) found.failure = failure_of(EAI_NONAME);
    return found;
}

found_addresses look_up_safely(const std::string& host) noexcept {
    try {
        return look_up(host);
    } catch (const std::bad_alloc&) {
        return {.failure = std::make_error_code(std::errc::not_enough_memory), .all = {}};
    }
}

// The look-ups of the process. The only object of this class is never destroyed, since threads that hang in
// getaddrinfo() use it until the process ends.
class office {
  public:
    void ask(const std::string& host, std::shared_ptr<lookup> who);
    [[nodiscard]] bool of_this_process() const noexcept { return process_ == system::process_id(); }

  private:
    // These require the lock.
    void begin_waiting() noexcept;
    [[nodiscard]] std::error_code begin_thread(const std::string& host) noexcept;
    void close_question(const std::string& host, const found_addresses& found) noexcept;

    void work(lookup_turns::turn mine) noexcept;

    const std::int64_t process_ = system::process_id();
    std::mutex mutex_;
    std::map<std::string, std::vector<std::shared_ptr<lookup>>> asked_;  // by host
    std::deque<std::string> waiting_;                                    // hosts that need a look-up
    lookup_turns turns_;
};

// A forked child has none of these threads, and the mutex may be locked for ever. So the child creates its own object.
office& the_office() {
    static base::annotated_atomic<office*> there{nullptr};  // deliberately of a type without a destructor
    office* current = there.load(std::memory_order_acquire);
    if (current != nullptr && current->of_this_process()) return *current;
    auto made = std::make_unique<office>();
    if (there.compare_exchange_strong(current, made.get(), std::memory_order_acq_rel)) return *made.release();
    return *current;
}

void office::ask(const std::string& host, std::shared_ptr<lookup> who) {
    const std::lock_guard lock{mutex_};
    auto& askers = asked_[host];
    if (askers.size() == askers.capacity()) {  // not each time: thousands of connections may ask together
        std::erase_if(askers, [](const auto& earlier) { return earlier->left(); });
        askers.reserve(2 * askers.size());
    }
    if (turns_.needs_another(host, clock::now()) && std::ranges::find(waiting_, host) == waiting_.end())
        waiting_.push_back(host);
    askers.push_back(std::move(who));
    begin_waiting();
}

void office::begin_waiting() noexcept {
    for (; !waiting_.empty() && turns_.has_room(); waiting_.pop_front()) {
        const std::string& host = waiting_.front();
        const auto askers = asked_.find(host);
        if (askers == asked_.end()) continue;  // An earlier look-up has brought the answer.
        if (std::ranges::all_of(askers->second, &lookup::left)) {
            asked_.erase(askers);
        } else if (const std::error_code no_thread = begin_thread(host)) {
            if (!turns_.empty()) return;  // It is tried again when one of the running threads ends.
            close_question(host, {.failure = no_thread, .all = {}});
        }
    }
}

std::error_code office::begin_thread(const std::string& host) noexcept {
    std::optional<lookup_turns::turn> turn;
    std::error_code failure;
    try {
        turn = turns_.begin(host, clock::now());
        start_thread([this, mine = *turn] { work(mine); }).detach();
    } catch (const std::system_error& e) {
        failure = e.code();
    } catch (const std::bad_alloc&) {
        failure = std::make_error_code(std::errc::not_enough_memory);
    }
    if (failure && turn) turns_.end(*turn);
    return failure;
}

void office::close_question(const std::string& host, const found_addresses& found) noexcept {
    const auto answered = asked_.extract(host);
    if (answered.empty()) return;
    for (const auto& who : answered.mapped()) who->answer(found);
}

void office::work(lookup_turns::turn mine) noexcept {
    const found_addresses found = look_up_safely(mine->host);
    const std::lock_guard lock{mutex_};
    if (!found.failure || !turns_.has_successor(mine)) close_question(mine->host, found);
    turns_.end(mine);
    begin_waiting();
}

}  // namespace

lookup::lookup(context& loop, std::uint16_t port, done then)
    : port_{port}, then_{std::make_shared<done>(std::move(then))}, loop_{loop.get_executor()} {}

std::shared_ptr<lookup> lookup::start(context& loop, const endpoint& at, done then) {
    auto made = std::make_shared<lookup>(loop, at.port, std::move(then));
    the_office().ask(at.host, made);
    return made;
}

void lookup::cancel() noexcept {
    const std::lock_guard lock{mutex_};
    if (then_) tell(std::make_error_code(std::errc::operation_canceled));
}

void lookup::answer(const found_addresses& found) noexcept {
    const std::lock_guard lock{mutex_};
    if (!then_) return;
    std::error_code failure = found.failure;
    try {
        found_.reserve(found.all.size());
        for (const auto& each : found.all) found_.push_back(to_address(tcp::endpoint{each, port_}));
    } catch (const std::bad_alloc&) {
        failure = std::make_error_code(std::errc::not_enough_memory);
    }
    tell(failure);
}

bool lookup::left() const {
    const std::lock_guard lock{mutex_};
    return !then_;
}

// Requires the lock, and that `then_` is not null. From here on, the posted handler keeps the loop from running out of
// work.
void lookup::tell(std::error_code failure) noexcept {
    post_made(loop_->get_executor().context(), [this, failure] {
        return [self = shared_from_this(), then = then_, failure] {
            const done last = std::exchange(*then, nullptr);  // destroys the callback here, in the event loop
            last(failure, std::move(self->found_));
        };
    });
    then_.reset();
    loop_.reset();
}

}  // namespace valkeyxx::io
