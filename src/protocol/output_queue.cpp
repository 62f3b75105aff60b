#include "protocol/output_queue.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace valkeyxx::protocol {

void output_queue::borrow(std::string_view bytes) {
    assert(!bytes.empty());
    parts_.push_back({.at = front_ + size(), .bytes = bytes, .own = nullptr});
    borrowed_ += bytes.size();
}

std::span<const std::string_view> output_queue::gather(std::size_t most, pieces& into) const noexcept {
    std::size_t count = 0;
    std::size_t offset = 0;
    std::string_view copied = copied_.view();
    most = std::min(most, size());
    for (std::size_t next = first_; offset < most && count < into.size();) {
        const std::size_t before_part = next != parts_.size() ? offset_of(parts_[next]) - offset : copied.size();
        const std::string_view piece =
            before_part != 0 ? std::string_view{copied.data(), before_part} : parts_[next++].bytes;
        copied.remove_prefix(before_part);
        into[count++] = {piece.data(), std::min(piece.size(), most - offset)};
        offset += piece.size();
    }
    return std::span{into}.first(count);
}

std::size_t output_queue::consume_borrowed(std::size_t size) noexcept {
    const std::size_t before = borrowed_;
    front_ += size;
    while (first_ != parts_.size() && parts_[first_].at < front_) {
        part& p = parts_[first_];
        const auto taken = std::min(p.bytes.size(), static_cast<std::size_t>(front_ - p.at));
        p.bytes.remove_prefix(taken);
        p.at += taken;
        borrowed_ -= taken;
        if (p.bytes.empty()) parts_[first_++].own.reset();
    }
    if (2 * first_ >= parts_.size())
        parts_.erase(parts_.begin(), parts_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
    return before - borrowed_;
}

void output_queue::cut_to(std::size_t size) noexcept {
    while (parts_.size() != first_ && offset_of(parts_.back()) >= size) {
        borrowed_ -= parts_.back().bytes.size();
        parts_.pop_back();
    }
    copied_.cut_to(size - borrowed_);
}

void output_queue::give_back(std::size_t begin, std::size_t end) {
    const auto all = std::span{parts_}.subspan(first_);
    const auto after = std::partition_point(all.begin(), all.end(), [&](const part& p) { return offset_of(p) < end; });
    if (after == all.begin()) return;
    part& p = *(after - 1);
    if (offset_of(p) < begin || p.own) return;
    p.own = std::make_unique_for_overwrite<char[]>(p.bytes.size());
    std::copy(p.bytes.begin(), p.bytes.end(), p.own.get());
    p.bytes = {p.own.get(), p.bytes.size()};
}

void output_queue::compactor::keep(std::size_t from, std::size_t to, std::size_t size) noexcept {
    keep_until(to, 0);  // those before the first gap
    drop_until(from);
    const std::size_t before = kept_bytes_;
    keep_until(from + size, from - to);
    of_.copied_.pull(from - before - dropped_bytes_, to - before, size - (kept_bytes_ - before));
}

void output_queue::compactor::finish(std::size_t size) noexcept {
    keep_until(size, 0);
    of_.parts_.erase(of_.parts_.begin() + static_cast<std::ptrdiff_t>(kept_), of_.parts_.end());
    of_.borrowed_ = kept_bytes_;
    of_.copied_.cut_to(size - kept_bytes_);
}

void output_queue::compactor::keep_until(std::size_t end, std::size_t moved_by) noexcept {
    auto& parts = of_.parts_;
    for (; next_ != parts.size() && of_.offset_of(parts[next_]) < end; ++next_, ++kept_) {
        parts[next_].at -= moved_by;
        kept_bytes_ += parts[next_].bytes.size();
        if (kept_ != next_) parts[kept_] = std::move(parts[next_]);
    }
}

void output_queue::compactor::drop_until(std::size_t end) noexcept {
    const auto& parts = of_.parts_;
    for (; next_ != parts.size() && of_.offset_of(parts[next_]) < end; ++next_)
        dropped_bytes_ += parts[next_].bytes.size();
}

}  // namespace valkeyxx::protocol
