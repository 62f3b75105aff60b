// YCSB with libvalkey: each thread has a cluster context.
#include <valkey/cluster.h>

#include <memory>
#include <string>

#include "ycsb/c_session.hpp"

namespace valkeyxx::bench::ycsb {
namespace {

class libvalkey_connections {
  public:
    static constexpr int array_type = VALKEY_REPLY_ARRAY;
    static constexpr int integer_type = VALKEY_REPLY_INTEGER;

    explicit libvalkey_connections(const job& j)
        : cluster_{valkeyClusterConnect(("127.0.0.1:" + std::to_string(j.ports().front())).c_str()),
                   valkeyClusterFree} {
        if (!cluster_ || cluster_->err != 0) die("libvalkey cannot connect to the cluster");
    }

    auto command(int count, const char** words, const std::size_t* sizes) {
        auto* reply = static_cast<valkeyReply*>(valkeyClusterCommandArgv(cluster_.get(), count, words, sizes));
        if (reply == nullptr) die(cluster_->errstr);
        return std::unique_ptr<valkeyReply, decltype(&freeReplyObject)>{reply, freeReplyObject};
    }

  private:
    std::unique_ptr<valkeyClusterContext, decltype(&valkeyClusterFree)> cluster_;
};

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration with_libvalkey{"libvalkey", scenarios, run_c<libvalkey_connections>};

}  // namespace
}  // namespace valkeyxx::bench::ycsb
