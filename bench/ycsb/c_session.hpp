// A thread's calls with hiredis or libvalkey. They check the library's reply, and copy nothing into a map.
#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "ycsb/load.hpp"

namespace valkeyxx::bench::ycsb {

/// `Connections` is constructed from the job, and has `command(count, words, sizes)`, which returns a smart pointer to
/// the reply, and the constants `array_type` and `integer_type`.
template <class Connections>
class c_session {
  public:
    explicit c_session(const job& j) : connections_{j} {}

    bool read(const records& all, std::uint32_t record) {
        const auto reply = command(std::string_view{"HGETALL"}, all.name(record));
        if (reply->type != Connections::array_type || reply->elements % 2 != 0) return false;
        const auto text = [&](std::size_t i) {
            return std::string_view{reply->element[i]->str, reply->element[i]->len};
        };
        read_check check{all, record};
        for (std::size_t i = 0; i < reply->elements; i += 2) check.add(text(i), text(i + 1));
        return check.passed();
    }

    bool update(std::string_view key, std::string_view field, std::string_view value) {
        const auto reply = command(std::string_view{"HSET"}, key, field, value);
        return reply->type == Connections::integer_type && reply->integer == 0;
    }

  private:
    template <class... Words>
    auto command(Words... words) {
        std::array bytes{words.data()...};
        const std::array sizes{words.size()...};
        return connections_.command(sizeof...(words), bytes.data(), sizes.data());
    }

    Connections connections_;
};

template <class Connections>
void run_c(job& j) {
    load<c_session<Connections>>{j}.run(j);
}

}  // namespace valkeyxx::bench::ycsb
