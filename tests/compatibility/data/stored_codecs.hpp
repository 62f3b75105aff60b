// Values for the codecs that use other libraries. A released library has encoded them (record_data.cpp), and today's
// decodes them.
#pragma once

#include <google/protobuf/timestamp.pb.h>

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include <valkeyxx/codecs/boost_json.hpp>
#include <valkeyxx/codecs/nlohmann_json.hpp>
#include <valkeyxx/codecs/protobuf.hpp>
#include <valkeyxx/codecs/zstd.hpp>

namespace valkeyxx::testing::stored_codecs {

struct order {
    int id = 0;
    std::vector<std::string> items;

    bool operator==(const order&) const = default;
};
BOOST_DESCRIBE_STRUCT(order, (), (id, items))
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(order, id, items)

using with_nlohmann = nlohmann_json_codec<order>;
using with_boost = boost_json_codec<order>;
using with_zstd = zstd_codec<with_nlohmann>;
using with_protobuf = protobuf_codec<google::protobuf::Timestamp>;

/// Too short to be compressed.
inline order small_order() {
    return {.id = 7, .items = {"tea", "cake"}};
}

inline order large_order() {
    return {.id = 8, .items = std::vector<std::string>(1000, "green tea")};
}

inline google::protobuf::Timestamp opening() {
    google::protobuf::Timestamp time;
    time.set_seconds(946'684'800);
    time.set_nanos(5);
    return time;
}

}  // namespace valkeyxx::testing::stored_codecs
