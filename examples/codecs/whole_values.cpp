// Whole values as JSON, as Protocol Buffers, and with compression. Link libprotobuf and libzstd.
//
//   whole_values valkey://127.0.0.1:7000
#include <google/protobuf/timestamp.pb.h>

#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/src.hpp>  // or link Boost::json

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/codecs/boost_json.hpp>
#include <valkeyxx/codecs/nlohmann_json.hpp>
#include <valkeyxx/codecs/protobuf.hpp>
#include <valkeyxx/codecs/zstd.hpp>
#include <valkeyxx/commands/strings.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using google::protobuf::Timestamp;

namespace {

struct order {
    int id = 0;
    std::vector<std::string> items;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(order, id, items)

struct catalogue {
    std::vector<std::string> products;
};
BOOST_DESCRIBE_STRUCT(catalogue, (), (products))

}  // namespace

template <>
struct vk::codec<order> : vk::nlohmann_json_codec<order> {};
template <>
struct vk::codec<catalogue> : vk::zstd_codec<vk::boost_json_codec<catalogue>> {};
template <>
struct vk::codec<Timestamp> : vk::protobuf_codec<Timestamp> {};

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: whole_values URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};

        cluster.execute(cmd::set("order:7", order{.id = 7, .items = {"tea", "cake"}}));
        const order found = cluster.execute(cmd::get("order:7").as<order>());
        std::cout << found.items.size() << " items in " << cluster.execute<std::string>(cmd::get("order:7")) << '\n';

        cluster.execute(cmd::set("catalogue", catalogue{std::vector<std::string>(1000, "green tea")}));
        std::cout << cluster.execute<catalogue>(cmd::get("catalogue")).products.size() << " products in "
                  << (cluster.execute(cmd::strlen("catalogue")) < 100 ? "under" : "over") << " 100 bytes\n";

        Timestamp opened;
        opened.set_seconds(946'684'800);
        cluster.execute(cmd::set("opened", opened));
        std::cout << "opened at " << cluster.execute<Timestamp>(cmd::get("opened")).seconds() << '\n';
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
