// YCSB with hiredis: each thread has a connection to each node, and routes with a fixed table.
#include <hiredis/hiredis.h>

#include <memory>
#include <vector>

#include "slots.hpp"
#include "ycsb/c_session.hpp"

namespace valkeyxx::bench::ycsb {
namespace {

class hiredis_connections {
  public:
    static constexpr int array_type = REDIS_REPLY_ARRAY;
    static constexpr int integer_type = REDIS_REPLY_INTEGER;

    explicit hiredis_connections(const job& j) {
        for (const std::uint16_t port : j.ports()) {
            const auto& node = nodes_.emplace_back(redisConnect("127.0.0.1", port), redisFree);
            if (!node || node->err != 0) die("hiredis cannot connect");
        }
    }

    auto command(int count, const char** words, const std::size_t* sizes) {
        redisContext* node = nodes_[owner_of(slot_of({words[1], sizes[1]}))].get();
        auto* reply = static_cast<redisReply*>(redisCommandArgv(node, count, words, sizes));
        if (reply == nullptr) die(node->errstr);
        return std::unique_ptr<redisReply, decltype(&freeReplyObject)>{reply, freeReplyObject};
    }

  private:
    std::vector<std::unique_ptr<redisContext, decltype(&redisFree)>> nodes_;
};

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_hiredis{"hiredis", scenarios, run_c<hiredis_connections>};

}  // namespace
}  // namespace valkeyxx::bench::ycsb
