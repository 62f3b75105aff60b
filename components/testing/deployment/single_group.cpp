// One server as a server_group.
#include <utility>

#include "testing/deployment/server_group.hpp"

namespace valkeyxx::testing {
namespace {

class single_group final : public server_group {
  public:
    single_group(const local_server_options& options, link_filters filters)
        : server_{{.extra = options.arguments, .password = options.password}},
          proxy_{server_.port(), server_.host(), std::move(filters)} {
        server_.wait();
    }

    std::string url() override { return "valkey://" + address_text(server_.host(), proxy_.port()); }
    std::vector<members> shards() override { return {members{proxied_node{&server_, &proxy_}}}; }

  private:
    valkey_server server_;
    fault_proxy proxy_;
};

}  // namespace

std::unique_ptr<server_group> start_group(const local_server_options& options, link_filters filters) {
    return std::make_unique<single_group>(options, std::move(filters));
}

}  // namespace valkeyxx::testing
