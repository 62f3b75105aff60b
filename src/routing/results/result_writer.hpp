// Stores the replies and errors of a pipeline in its pipeline_result.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <new>
#include <span>
#include <string_view>
#include <utility>

#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::detail {

class result_writer {
  public:
    result_writer() = default;
    /// Makes room for `size` results, and discards the previous ones. `origins` says which handles fit them.
    result_writer(pipeline_result& into, std::size_t size, const command_origins& origins) : into_{&into} {
        into.bytes_.clear();
        into.nodes_.clear();
        into.errors_.clear();
        into.errors_.reserve(1);
        into.hints_.clear();
        into.items_.resize(size);
        into.origins_ = origins;
    }
    /// The same for the commands of a pipeline, with their hints.
    result_writer(pipeline_result& into, const pipeline& commands);
    /// The same without hints, for commands that fail.
    static result_writer for_errors(pipeline_result& into, const pipeline& commands) {
        return {into, commands.size(), commands.origins_};
    }

    /// Keeps the hint of a command for its decoder. `index` must grow from call to call. Throws std::bad_alloc.
    void keep_hint(std::size_t index, reply_hint hint) {
        into_->hints_.resize(index + 1);
        into_->hints_.back() = hint;
    }

    /// Where the result of a command is stored, for loops over many. The places of a pipeline follow each other.
    using place = pipeline_result::item*;
    [[nodiscard]] place place_of(std::size_t index) const noexcept { return into_->items_.data() + index; }

    /// Notes the number of a command that is in progress. take_number() returns it, unless there is a result.
    static void begin(place at, std::uint64_t number) noexcept {
        at->base = number;
        at->root.span = in_progress;
    }
    [[nodiscard]] bool has_number(std::size_t index) const noexcept {
        return into_->items_[index].root.span == in_progress;
    }
    std::uint64_t take_number(std::size_t index) noexcept {
        into_->items_[index].root.span = 0;
        return into_->items_[index].base;
    }

    [[nodiscard]] bool failed(std::size_t index) const noexcept { return into_->failed(index); }

    /// Makes room for the texts of all elements of a reply: otherwise a small one behind a large one would copy it.
    void reserve_for(reply_view reply) { into_->bytes_.reserve(texts_of(reply).size()); }

    // For many replies that have arrived together: their bytes are copied at once, as they are.
    /// The offset that the next bytes of append() will get.
    [[nodiscard]] std::size_t appended() const noexcept { return into_->bytes_.size(); }
    /// Stores a scalar reply, whose bytes append() will copy to `offset`.
    static void refer(place at, std::size_t offset, const resp::node& reply) noexcept {
        *at = {.base = offset, .root = reply};
    }
    /// The same for the nodes of an aggregate. False: there is no memory for them.
    [[nodiscard]] bool refer(place at, std::size_t offset, std::span<const resp::node> reply) noexcept;
    /// False: there is no memory for them.
    /// @param open  how many commands have no result after these
    [[nodiscard]] bool append(std::string_view replies, std::size_t open) noexcept;

    // Runs for each reply, so the common case is inlined into its caller.
    void store(std::size_t index, reply_view reply) noexcept {
        try {
            copy(index, reply);
        } catch (const std::bad_alloc&) {
            store(index, error{{.code = errc::out_of_memory, .executed = executed::yes}});
        }
    }
    void store(std::size_t index, error why) noexcept;

  private:
    static constexpr std::uint32_t in_progress = std::numeric_limits<std::uint32_t>::max();  // no reply has this span

    void copy(std::size_t index, reply_view reply) {
        pipeline_result& into = *into_;
        pipeline_result::item& item = into.items_[index];
        item.base = into.bytes_.size();
        item.root = *reply.node();
        if (!reply.is_aggregate()) [[likely]] {
            item.root.at = 0;
            into.bytes_.append(reply.text());
        } else {
            item.root.at = static_cast<std::uint32_t>(into.nodes_.size());
            store_tree(reply);
        }
    }
    // The shortest range of bytes that has all texts of the reply.
    static std::string_view texts_of(reply_view reply) noexcept;
    void store_tree(reply_view reply);
    void reserve_ahead(std::size_t needed, std::size_t open) noexcept;

    pipeline_result* into_ = nullptr;
};

/// Each command fails with this error.
void refuse_all(const pipeline& batch, pipeline_result& into, const error& why);

}  // namespace valkeyxx::detail
