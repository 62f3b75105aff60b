// The plain requests of a pipeline: see request.hpp. Their parts are not touched until they are tracked. Meanwhile the
// place for its result has the number of a command.
#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstdint>
#include <new>
#include <span>

#include "base/later.hpp"
#include "client/pipeline/batch.hpp"
#include "client/pipeline/batch_part.hpp"

namespace valkeyxx::detail {

namespace {

template <class Part>
std::size_t index_in(std::span<const Part> parts, const Part* one) noexcept {
    // NOLINTNEXTLINE(bugprone-pointer-arithmetic-on-polymorphic-object): the class is final
    return static_cast<std::size_t>(one - parts.data());
}

// Returns the size of the reply; 0: it is no short array, or there is no memory for it.
[[gnu::noinline]] std::size_t take_array(const resp::decoder& decoder, std::string_view unread, result_writer& out,
                                         result_writer::place at, std::size_t offset) noexcept {
    resp::decoder::short_reply nodes;
    const std::size_t size = decoder.parse_short(unread, nodes);
    return size != 0 && out.refer(at, offset, std::span{nodes}.first(nodes[0].span)) ? size : 0;
}

}  // namespace

// For plain_writer::write().
class batch::cursor {
  public:
    cursor(batch& b, std::size_t first) noexcept
        : entry_{b.commands_->entries_.data() + first},
          end_{b.commands_->entries_.data() + b.size_},
          bytes_{b.commands_->bytes_.data()},
          part_{std::span{b.parts_.get(), b.size_}.subspan(first).begin()},
          result_{b.out_.place_of(first)},
          unless_all_plain_{b.commands_->all_plain_ ? nullptr : &b} {}

    [[nodiscard]] bool is_plain() const noexcept {
        return entry_ != end_ && (unless_all_plain_ == nullptr || unless_all_plain_->may_be_plain(*entry_));
    }
    [[nodiscard]] clients::request* owner() const noexcept { return &*part_; }
    [[nodiscard]] const command_facts& facts() const noexcept { return entry_->facts; }
    [[nodiscard]] std::string_view bytes() const noexcept { return {bytes_ + entry_->at, entry_->size}; }
    [[nodiscard]] const caller_memory* memory() const noexcept {
        return unless_all_plain_ == nullptr ? nullptr : unless_all_plain_->memory_of(*entry_);
    }
    void advance(std::uint64_t number, const clients::connection& /*on*/) noexcept {
        result_writer::begin(result_++, number);
        ++entry_;
        ++part_;
    }
    [[nodiscard]] std::size_t left() const noexcept { return static_cast<std::size_t>(end_ - entry_); }

  private:
    const pipeline::entry* entry_;
    const pipeline::entry* end_;
    const char* bytes_;
    std::span<part>::iterator part_;
    result_writer::place result_;
    const batch* unless_all_plain_;
};

const caller_memory* batch::memory_of(const pipeline::entry& one) const noexcept {
    return commands_->memory_of(static_cast<std::size_t>(&one - commands_->entries_.data()));
}

bool batch::may_be_plain(const pipeline::entry& one) const noexcept {
    return one.target == 0 && routing::may_be_plain(one.facts, one.options, memory_of(one));
}

// A plain request has no deadline of its own. expire() tracks it in time.
void batch::watch_limits() noexcept {
    auto least = std::chrono::milliseconds::max();
    for (const pipeline::entry& one : commands_->entries_) {
        if (one.options.has_limit()) least = std::min<std::chrono::milliseconds>(least, one.options.within());
    }
    has_limits_ = least != std::chrono::milliseconds::max();
    if (has_limits_)
        deadline_ = std::min(deadline_, base::later(usual_deadline_ - engine_->settings().command_timeout, least));
}

void batch::start_each() noexcept {
    if (!commands_->all_plain_) watch_limits();
    for (std::size_t i = 0; i < size_; ++i) {
        if (may_be_plain(commands_->entries_[i])) i = write_plain(i);
        if (i == size_) break;
        prepare(i);
        submit(i);
    }
}

std::size_t batch::write_plain(std::size_t first) noexcept {
    if (!commands_->follows_ || caller_->once != 0 || leases_ || commands_->options_.replicas() != 0) return first;
    try {
        shares_.reserve(std::min(size_, 2 * engine_->router().known_nodes()));  // see node_connections::place_of()
    } catch (const std::bad_alloc&) {
        return first;
    }
    const clients::plain_writer::run rest{.kind = protocol::entry_kind::plain_part,
                                          .commands = size_ - first,
                                          .bytes = commands_->bytes_.size() - commands_->entries_[first].at,
                                          .tells = this,
                                          .is_mixed = !commands_->all_plain_};
    return size_ - engine_->writer().write(cursor{*this, first}, rest).left();
}

void batch::written(clients::connection& on, std::size_t requests) noexcept {
    shares_.add(on, requests);
}

std::size_t batch::index_of(const clients::request* r) const noexcept {
    return index_in<part>({parts_.get(), size_}, static_cast<const part*>(r));
}

clients::request::taken batch::take_replies(const clients::unread_replies& offered) noexcept {
    const std::span<const part> own{parts_.get(), size_};
    const auto results = out_.place_of(0);
    const auto due = offered.due;
    const resp::decoder& decoder = offered.decoder;
    auto next = due.begin();
    std::string_view rest = offered.bytes;
    std::size_t offset = out_.appended();
    for (; next != due.end() && next->kind() == protocol::entry_kind::plain_part; ++next) {
        if (!clients::is_among(own, next->owner)) break;  // it belongs to the next pipeline, or to a split command
        const std::size_t index = index_in(own, static_cast<const part*>(next->owner));
        resp::node reply;
        std::size_t size = decoder.parse_value(rest, reply);
        if (size != 0) [[likely]] {
            result_writer::refer(results + index, offset, reply);
        } else {
            size = take_array(decoder, rest, out_, results + index, offset);
            if (size == 0) break;
        }
        rest.remove_prefix(size);
        offset += size;
    }
    const auto replies = static_cast<std::size_t>(next - due.begin());
    if (replies == 0) return {};
    const clients::request::taken done{
        .replies = replies,
        .bytes = offered.bytes.size() - rest.size(),
        .request_bytes = offered.request_bytes(commands_->entries_[index_of(due.front().owner)].size, replies)};
    if (!out_.append(offered.bytes.substr(0, done.bytes), std::min(open_.count(), size_) - replies)) {
        for (const auto& entry : due.first(replies))
            out_.store(index_of(entry.owner), error{{.code = errc::out_of_memory, .executed = executed::yes}});
    }
    if (engine_->report().wants_commands()) report_answered(offered, replies);
    engine_->plain().answered(offered, replies);
    shares_.remove(offered.on, replies);
    ended(replies);  // this object may be gone afterwards
    return done;
}

// Commands with the same name that follow each other are reported together, unless each has had its start.
void batch::report_answered(const clients::unread_replies& offered, std::size_t count) const noexcept {
    const auto took = io::clock::now() - began_;
    const bool has_starts = engine_->report().wants_starts();
    const auto facts_of = [&](std::size_t i) -> const command_facts& {
        return commands_->entries_[index_of(offered.due[i].owner)].facts;
    };
    for (std::size_t first = 0, last = 0; first != count; first = last) {
        const command_facts& each = facts_of(first);
        ++last;
        while (!has_starts && last != count && facts_of(last).info == each.info && facts_of(last).how == each.how)
            ++last;
        engine_->report().answered(each, last - first, offered.from, took,
                                   has_starts ? offered.due[first].owner->trace.started : nullptr);
    }
}

// @param on  nullptr: not known any more
void batch::before_tracking(std::size_t index, const clients::connection* on) noexcept {
    if (on != nullptr) shares_.remove(*on, 1);
    first_open_ = std::min(first_open_, index);
    prepare(index);
    if (commands_->entries_[index].options.any()) static_cast<void>(adopt_options(index));  // they are never refused
    parts_[index].set_number(out_.take_number(index));
    parts_[index].trace.began = began_;
}

void batch::track_all() noexcept {
    if (engine_->inherited()) {  // the connections belong to the parent process
        for (std::size_t i = 0; i < size_; ++i) {
            if (!out_.has_number(i)) continue;
            before_tracking(i, nullptr);
            parts_[i].move_to(clients::request::place::plain);
        }
        shares_.clear();
        return;
    }
    for (const auto& s : shares_.all()) {
        if (s.due != 0) s.on->track_plain();
    }
}

}  // namespace valkeyxx::detail
