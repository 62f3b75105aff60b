// The fast path of pipelines: commands that are written to a ready connection and need nothing but their replies. They
// have no state of their own until something else happens to them: see bare_requests.hpp.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <new>
#include <span>
#include <utility>

#include "client/engine/batch.hpp"
#include "client/engine/batch_part.hpp"

namespace valkeyxx::detail {

namespace {

template <class Part>
bool is_in(std::span<const Part> parts, const Part* one) noexcept {
    return reinterpret_cast<std::uintptr_t>(one) - reinterpret_cast<std::uintptr_t>(parts.data()) < parts.size_bytes();
}

template <class Part>
std::size_t index_in(std::span<const Part> parts, const Part* one) noexcept {
    // NOLINTNEXTLINE(bugprone-pointer-arithmetic-on-polymorphic-object): the class is final
    return static_cast<std::size_t>(one - parts.data());
}

}  // namespace

// Writes such commands. While it does, the connections and the engine do not know of them yet.
class batch::bare_writer {
  public:
    explicit bare_writer(batch& b) noexcept : batch_{b}, number_{b.engine_->next_number()} {}

    /// Writes commands from `first` on. Returns the index of the first one that needs a request with its state.
    std::size_t write(std::size_t first) noexcept {
        std::size_t index = first;
        while (index != batch_.size_ && open_for(index)) {
            const std::size_t next = fill(index);
            if (next == index) break;  // the connection needs more memory
            index = next;
        }
        close_sinks();
        return index;
    }

  private:
    // Whether the command can do without a request.
    static bool is_plain(const pipeline::entry& entry) noexcept {
        return entry.target == 0 && detail::is_plain(entry.facts, entry.options);
    }

    // Writes commands as long as their sinks have room. Nearly all commands take this loop. It has its own copies of
    // the pointers, since the compiler must assume that each byte written changes the originals.
    std::size_t fill(std::size_t first) noexcept {
        const routing::router& router = batch_.engine_->router();
        const std::span<bare_share> shares{batch_.shares_};
        const char* const bytes = batch_.commands_->bytes_.data();
        auto request = std::span{batch_.parts_.get(), batch_.size_}.subspan(first).begin();
        auto result = batch_.out_.place_of(first);
        std::uint64_t number = number_;
        const bool all_plain = batch_.commands_->all_plain_;
        for (const pipeline::entry& entry : std::span{batch_.commands_->entries_}.subspan(first)) {
            if (!all_plain && !is_plain(entry)) break;
            const routing::node_id node = router.primary(entry.facts.slot);
            if (node >= shares.size() || !shares[node].sink.add(&*request, {bytes + entry.at, entry.size}, true))
                [[unlikely]]
                break;
            result_writer::begin(result++, number++);
            ++request;
        }
        return first + static_cast<std::size_t>(number - std::exchange(number_, number));
    }

    // Gives the command's connection a new sink. False: the command needs a request.
    bool open_for(std::size_t index) noexcept {
        const pipeline::entry& entry = batch_.commands_->entries_[index];
        if (!is_plain(entry)) return false;
        const routing::node_id node = batch_.engine_->router().primary(entry.facts.slot);
        if (node >= batch_.shares_.size()) return false;
        bare_share& to = batch_.shares_[node];
        if (to.checked != batch_.checks_) check(to, node, index);
        if (!to.open) return false;
        if (to.has_sink) close_sinks();  // it is full, or at the end of the multiplexer's ring
        to.sink = to.on->open_sink(sessions::entry_kind::bare);
        to.has_sink = true;
        to.opened_before = std::exchange(opened_, &to);
        return true;
    }

    void check(bare_share& to, routing::node_id node, std::size_t index) noexcept {
        close_sinks();  // the check may find that the connection has ended, which the engine then handles
        const std::size_t bytes = batch_.commands_->bytes_.size() - batch_.commands_->entries_[index].at;
        auto* const found = batch_.engine_->begin_bare(node, batch_.size_ - index, bytes);
        to.open = found != nullptr;
        if (to.open) to.on = found;  // else replies may still be due there
        to.checked = batch_.checks_;
        number_ = batch_.engine_->next_number();
    }

    void close_sinks() noexcept {
        for (; opened_ != nullptr; opened_ = opened_->opened_before) {
            const auto added = opened_->on->close_sink(std::exchange(opened_->sink, {}));
            opened_->has_sink = false;
            opened_->due += added.requests;
            batch_.engine_->count_bare(added.requests, added.bytes);
        }
    }

    batch& batch_;
    bare_share* opened_ = nullptr;  // the last one that got a sink
    std::uint64_t number_;          // of the next command
};

void batch::start_each() noexcept {
    make_shares();
    for (std::size_t i = 0; i < size_; ++i) {
        if (may_write_bare(i)) i = bare_writer{*this}.write(i);
        if (i == size_) break;
        prepare(i);
        submit(i);
        ++checks_;  // this may have changed the connections, or made commands wait
    }
}

void batch::make_shares() noexcept {
    checks_ = 1;
    try {
        shares_.assign(engine_->router().known_nodes(), {});
    } catch (const std::bad_alloc&) {
        shares_.clear();  // then each command has a request
    }
}

bool batch::may_write_bare(std::size_t first) const noexcept {
    if (!commands_->follows_ || caller_->once != 0 || confirmation_) return false;
    return engine_->takes_bare(size_ - first, commands_->bytes_.size() - commands_->entries_[first].at);
}

std::size_t batch::index_of(const clients::request* r) const noexcept {
    return index_in<part>({parts_.get(), size_}, static_cast<const part*>(r));
}

auto batch::take_replies(const clients::connection& from, std::string_view unread, const resp::decoder& decoder,
                         const sessions::multiplexer<clients::request>& due) noexcept -> stored {
    // If commands of this pipeline wait for a retry, a reply can mean more: see part::on_reply().
    if (caller_->waiting != 0) return {};
    const std::span<const part> own{parts_.get(), size_};
    const auto results = out_.place_of(0);
    const auto awaited = due.first_entries();
    auto next = awaited.begin();
    std::string_view rest = unread;
    std::size_t offset = out_.appended();
    for (; next != awaited.end() && next->kind() == sessions::entry_kind::bare; ++next) {
        const auto* const whose = static_cast<const part*>(next->owner);
        if (!is_in(own, whose)) break;  // it belongs to the next pipeline
        const std::size_t index = index_in(own, whose);
        resp::node reply;
        const std::size_t size = decoder.parse_value(rest, reply);
        if (size == 0) break;
        result_writer::refer(results + index, offset, reply);
        rest.remove_prefix(size);
        offset += size;
    }
    if (next == awaited.begin()) return {};
    // The requests follow each other in the stream. The multiplexer does not know where the first one begins.
    const std::size_t request_bytes = commands_->entries_[index_of(awaited.front().owner)].size +
                                      static_cast<std::size_t>(std::prev(next)->end() - awaited.front().end());
    const stored done{.replies = static_cast<std::size_t>(next - awaited.begin()),
                      .bytes = unread.size() - rest.size(),
                      .request_bytes = request_bytes};
    const bool kept = out_.append(unread.substr(0, done.bytes));
    for (std::size_t i = 0; !kept && i < done.replies; ++i)
        out_.store(index_of(due.at_front(i).owner), error{{.code = errc::out_of_memory, .executed = executed::yes}});
    if (engine_->report().wants_commands()) tell_answered(due, done.replies, from.node());
    shares_[from.node()].due -= done.replies;
    return done;
}

// Commands with the same name that follow each other are reported together.
void batch::tell_answered(const sessions::multiplexer<clients::request>& due, std::size_t count,
                          routing::node_id by) const noexcept {
    const auto took = io::clock::now() - began_;
    const auto facts_of = [&](std::size_t i) -> const command_facts& {
        return commands_->entries_[index_of(due.at_front(i).owner)].facts;
    };
    for (std::size_t first = 0, last = 0; first != count; first = last) {
        const command_facts& each = facts_of(first);
        while (last != count && facts_of(last).info == each.info) ++last;
        engine_->report().answered(each, last - first, by, took);
    }
}

auto batch::take_reply(const clients::connection& from, const clients::request& whose, reply_view reply) noexcept
    -> stored {
    if (caller_->waiting != 0) return {};
    const std::size_t index = index_of(&whose);
    if (engine_->report().wants_commands()) {
        engine_->report().answered(commands_->entries_[index].facts, 1, from.node(), io::clock::now() - began_);
    }
    out_.store(index, reply);
    --shares_[from.node()].due;
    return {.replies = 1, .request_bytes = commands_->entries_[index].size};
}

void batch::complete(clients::request& r, clients::connection& on, std::uint64_t position) noexcept {
    const std::size_t index = index_of(&r);
    --shares_[on.node()].due;
    first_open_ = std::min(first_open_, index);
    prepare(index);
    engine_->complete_bare(r, out_.take_number(index), &on, position, began_);
}

void batch::complete_all() noexcept {
    if (engine_->inherited()) {  // the connections belong to the parent process
        for (std::size_t i = 0; i < size_; ++i) {
            if (!out_.has_number(i)) continue;
            prepare(i);
            engine_->complete_bare(parts_[i], out_.take_number(i), nullptr, 0, began_);
        }
        shares_.clear();
        return;
    }
    for (const bare_share& s : shares_) {
        if (s.due != 0) s.on->complete_bare();
    }
}

}  // namespace valkeyxx::detail
