#include <valkeyxx/detail/command_bytes.hpp>

#include <algorithm>

namespace valkeyxx::detail {

command_bytes& command_bytes::operator=(const command_bytes& other) {
    if (this == &other) return *this;
    reserve(other.size_);
    size_ = other.size_;
    copy_bytes(memory_.get(), other.data(), size_);
    return *this;
}

void command_bytes::reserve(std::size_t size) {
    if (size <= capacity_) return;
    const std::size_t larger = std::max(size, 2 * capacity_);
    auto memory = std::make_unique_for_overwrite<char[]>(larger + padded_size);
    copy_bytes(memory.get(), memory_.get(), size_);
    memory_ = std::move(memory);
    capacity_ = larger;
}

}  // namespace valkeyxx::detail
