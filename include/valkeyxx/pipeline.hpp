// Sends many commands at once, for any slots and nodes. Each command has its own typed result.
//
//   vk::pipeline batch;
//   auto hits = batch.add(incr("hits"));
//   auto name = batch.add(get("user:1"));
//   auto done = cluster.execute(batch);
//   std::int64_t n = done[hits].value();          // throws if this one failed
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/command_bytes.hpp>
#include <valkeyxx/detail/command_origins.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/detail/hinted_reply.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx {

namespace detail {
class batch;
class result_writer;
/// The parts of a command, wherever it is stored.
struct command_view {
    std::string_view bytes;
    command_facts facts;
    call_options options;
    const caller_memory* memory = nullptr;

    static command_view of(const encoded_command& c) noexcept {
        return {c.bytes(), c.facts(), c.options(), c.memory()};
    }
};
struct batch_deleter {
    void operator()(batch* b) const noexcept;
};
}  // namespace detail

/// A list of commands that are sent together, with one write to each node. Commands for the same slot take effect in
/// their order. Commands that can block (BLPOP) run on connections of their own, in no defined order to the others.
///
/// A pipeline is not a transaction: commands of other clients can run in between, and some commands can fail while
/// others succeed. Executing a pipeline does not change it. It can be executed again, and by several threads at once.
class pipeline {
  public:
    /// Identifies a command's result, and its type, in a `pipeline_result`. It fits the results of the pipeline or
    /// transaction that has returned it, and of copies that contain its command. After clear(), it fits only earlier
    /// results.
    template <class R>
    struct handle {
        std::size_t index = 0;
        std::uint64_t origin = 0;  ///< tells its pipeline from others; only add() sets it
    };

    /// Appends a copy of the command, but not of a `borrowed` value.
    template <class R>
    handle<R> add(const command<R>& c) {
        const handle<R> added{size(), origins_.for_new(size())};
        append(c.encoded());
        return added;
    }

    /// Appends a command that runs on the nodes that `to` selects. The replies of several nodes are combined.
    template <class R>
    handle<R> add(const command<R>& c, target to) {
        const handle<R> added{size(), origins_.for_new(size())};
        append_for(detail::target_access::for_result<R>(std::move(to)), detail::command_view::of(c.encoded()));
        return added;
    }

    /// With false, a command that gets a redirect (MOVED, ASK) fails with that error and does not run, instead of being
    /// sent to the other node. The client still learns from it where the slot is now. clear() does not change this.
    void follow_redirects(bool follow) noexcept { follows_ = follow; }
    /// Each write succeeds only when so many replicas have it; see command::confirmed_by(). With 0, only the
    /// writes wait that ask for it themselves. clear() does not change this.
    void confirmed_by(exact<int> replicas) noexcept { options_.set_replicas(replicas); }
    /// With true, the pipeline uses one exclusive connection to each node; see command::apart(). Its commands keep
    /// their order within each slot. clear() does not change this.
    void apart(bool own_connections = true) noexcept { options_.set_apart(own_connections); }

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    /// The total size of the encoded commands.
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_.size() + (memory_.empty() ? 0 : borrowed_); }
    /// Removes all commands, but keeps the allocated memory.
    void clear() noexcept {
        bytes_.clear();
        entries_.clear();
        targets_.clear();
        memory_.clear();
        all_plain_ = true;
        once_ = false;
        own_options_ = {};
    }

  private:
    friend class detail::batch;
    friend class detail::result_writer;

    struct entry {
        entry(std::size_t offset, std::size_t bytes, const command_facts& f, detail::call_options o) noexcept
            : at{offset}, size{bytes}, facts{f}, options{o} {}

        std::size_t at;
        std::size_t size;
        command_facts facts;
        std::uint32_t target = 0;  // index in targets_ plus 1; 0: none
        detail::call_options options;
    };

    // Without memory, these do not add the command.
    void append(const encoded_command& c) {
        static_assert(encoded_command::inline_bytes >= detail::padded_size);
        const std::string_view bytes = c.bytes();
        const bool usual = c.is_inline() && detail::is_plain(c.facts(), c.options()) && bytes_.has_room(bytes.size());
        if (!usual) [[unlikely]]
            return append_unusual(c);
        entries_.emplace_back(bytes_.size(), bytes.size(), c.facts(), detail::call_options{});
        bytes_.append_in_room(bytes, true);
    }
    void append_unusual(const encoded_command& c);
    void append(const detail::command_view& c);
    void append_for(target to, const detail::command_view& c);
    [[nodiscard]] const detail::caller_memory* memory_of(std::size_t index) const noexcept {
        return index < memory_.size() && memory_[index] ? &*memory_[index] : nullptr;
    }
    [[nodiscard]] std::size_t wire_size(std::size_t index) const noexcept {
        const detail::caller_memory* const memory = memory_of(index);
        return entries_[index].size + (memory != nullptr ? memory->added : 0);
    }

    detail::command_bytes bytes_;
    std::vector<entry> entries_;
    detail::command_origins origins_;
    std::vector<target> targets_;
    std::vector<std::optional<detail::caller_memory>> memory_;  // up to the last command that has some
    std::size_t borrowed_ = 0;                                  // bytes, unless `memory_` is empty
    detail::call_options options_;                              // for all commands
    detail::call_options own_options_;                          // whether a command is apart
    bool follows_ = true;
    bool all_plain_ = true;  // none has a target, and each is detail::is_plain()
    bool once_ = false;      // one of them takes effect exactly once
};

/// The results of a pipeline: a reply or an error for each command. To reuse its memory, pass the same object to
/// `execute` again. Only one thread may use it at a time.
class [[nodiscard]] pipeline_result {
  public:
    pipeline_result();
    pipeline_result(pipeline_result&&) noexcept;
    pipeline_result& operator=(pipeline_result&&) noexcept;
    ~pipeline_result();

    [[nodiscard]] std::size_t size() const noexcept { return items_.size(); }

    /// The decoded reply of one command, or its error, whose position() is the command's index. With `R` =
    /// std::string_view it points into this object. If this result has no such command, as for a handle of
    /// another pipeline, the error is `invalid_argument`.
    template <class R>
    [[nodiscard]] result<R> operator[](pipeline::handle<R> h) const {
        if (h.origin != origins_.of(h.index)) [[unlikely]]
            return failure(size()).at(h.index);
        return get<R>(h.index);
    }
    template <class R>
    [[nodiscard]] result<R> get(std::size_t index) const {
        if (failed(index)) [[unlikely]]
            return failure(index).at(index);
        VALKEYXX_TRY {
            const auto hint = detail::takes_hint<R> && index < hints_.size() ? hints_[index] : detail::reply_hint{};
            auto decoded = detail::decode_with<R>(reply(index), hint);
            if (decoded) [[likely]]
                return decoded;
            return detail::after_reply(decoded.error()).at(index);
        }
        VALKEYXX_CATCH(...) {
            return detail::decoding_error().at(index);
        }
    }

    /// The same without decoding. If failed(), failure() is the error; otherwise reply() is the reply, which points
    /// into this object. An index that is not below size() counts as failed. The one of the two that does not apply
    /// returns an error, too.
    [[nodiscard]] bool failed(std::size_t index) const noexcept {
        return index >= items_.size() || items_[index].root.span == 0;
    }
    [[nodiscard]] const error& failure(std::size_t index) const noexcept;
    [[nodiscard]] reply_view reply(std::size_t index) const noexcept {
        if (failed(index)) [[unlikely]]
            return detail::missing_reply();
        const item& i = items_[index];
        return {bytes_.data() + i.base, i.root.kind < value_kind::array ? &i.root : nodes_.data() + i.root.at};
    }

    /// True if every command has a reply.
    [[nodiscard]] bool ok() const noexcept { return errors_.empty(); }
    /// The index of the first command that failed, in the order of the pipeline; nullopt if none failed. A reply
    /// that cannot be converted to the type of its handle does not count as a failure.
    [[nodiscard]] std::optional<std::size_t> first_failed() const noexcept;
    /// Throws the error of the first command that failed. error::position() is its index, and the message contains it.
    /// Does nothing if none failed.
    void throw_first_error() const;

  private:
    friend class detail::batch;
    friend class detail::result_writer;

    struct item {
        std::size_t base = 0;  // offset of the reply's text in bytes_, or index of the error in errors_
        // A scalar reply; or the first node of an aggregate, whose `at` is the index of its nodes in nodes_. span 0:
        // the command failed.
        resp::node root{.at = 0, .size = 0, .span = 0, .kind = value_kind::null};
    };

    std::string bytes_;
    std::vector<resp::node> nodes_;
    std::vector<item> items_;
    std::vector<error> errors_;
    detail::command_origins origins_;
    std::vector<detail::reply_hint> hints_;                        // up to the last command that has one
    std::unique_ptr<detail::batch, detail::batch_deleter> batch_;  // the client's state, kept for reuse
};

}  // namespace valkeyxx
