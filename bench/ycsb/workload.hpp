// The records and operations of YCSB's core workloads, and the times at which calls are due.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "keys.hpp"

namespace valkeyxx::bench::ycsb {

inline constexpr std::array<std::string_view, 10> fields{"field0", "field1", "field2", "field3", "field4",
                                                         "field5", "field6", "field7", "field8", "field9"};
inline constexpr std::size_t field_size = 100;

/// YCSB's hash of a number: FNV-1a of its eight bytes, the lowest first, as the magnitude of a signed number.
std::uint64_t scrambled(std::uint64_t number);

/// Turns a uniform number in [0, 1) into one of ten billion ranks with a Zipfian distribution of constant 0.99.
/// Rank 0 is the most frequent one.
std::uint64_t zipfian_rank(double uniform);

/// `key_count` hashes. No two fields of any records have the same value, so a reply for another record fails a check.
class records {
  public:
    records();

    std::string_view name(std::uint32_t record) const { return names_[record]; }
    std::string_view value(std::uint32_t record, std::size_t field) const {
        return values_.value(record).substr(field * field_size, field_size);
    }

  private:
    keyspace values_{1024};
    std::vector<std::string> names_;
};

/// Checks the reply to a read, whose fields may come in any order.
class read_check {
  public:
    read_check(const records& all, std::uint32_t record) : all_{all}, record_{record} {}

    void add(std::string_view field, std::string_view value);
    /// Whether add() got each field once, with its value, and nothing else.
    bool passed() const { return added_ == fields.size() && right_ == (1U << fields.size()) - 1; }

  private:
    const records& all_;
    std::uint32_t record_;
    std::size_t added_ = 0;
    unsigned right_ = 0;  // a bit for each field
};

/// Whether a map of strings is that record.
template <class Map>
bool is_record(const records& all, std::uint32_t record, const Map& map) {
    read_check check{all, record};
    for (const auto& [field, value] : map) check.add(field, value);
    return check.passed();
}

struct operation {
    std::uint32_t record;
    bool is_update;
    std::size_t field;  ///< that an update writes
};

/// The operations of one thread: the same ones in every run of every client.
class operations {
  public:
    /// @param updates  percent
    operations(unsigned updates, std::size_t thread) : updates_{updates}, random_{thread} {}

    operation next();

  private:
    unsigned updates_;
    std::mt19937_64 random_;
};

/// Calls at equal intervals, which the threads make in turn. When a call is due does not depend on any reply.
struct schedule {
    std::uint64_t rate;   ///< calls a second, of all threads
    std::uint64_t calls;  ///< of all threads
    std::size_t threads;

    std::uint64_t calls_of(std::size_t thread) const { return (calls + threads - 1 - thread) / threads; }
    /// Nanoseconds from the start until a thread's call of that number is due.
    std::uint64_t due(std::size_t thread, std::uint64_t call) const {
        return (call * threads + thread) * 1'000'000'000U / rate;
    }

    /// Makes the calls of a thread. One that is late is neither left out, nor does it move the later ones.
    /// @param call  gets the time at which it is due
    template <class Call>
    void follow(std::size_t thread, std::uint64_t start, Call call) const {
        for (std::uint64_t i = 0; i < calls_of(thread); ++i) call(start + due(thread, i));
    }
};

}  // namespace valkeyxx::bench::ycsb
