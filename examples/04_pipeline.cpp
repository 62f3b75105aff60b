// A pipeline sends many commands at once, to any nodes. Each command has its own typed result.
//
//   04_pipeline valkey://127.0.0.1:7000
#include <cstdint>
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

void fill(vk::cluster& cluster) {
    vk::pipeline batch;
    for (int i = 0; i < 1000; ++i) batch.add(cmd::set("square:" + std::to_string(i), std::to_string(i * i)));
    const vk::pipeline_result done = cluster.execute(batch);  // one write to each node
    done.throw_first_error();
    std::cout << done.size() << " keys written\n";
}

void mixed_types(vk::cluster& cluster) {
    vk::pipeline batch;
    batch.add(cmd::del("pipeline:hits"));
    const auto hits = batch.add(cmd::incr("pipeline:hits"));
    const auto square = batch.add(cmd::get("square:12").as<std::int64_t>());
    const auto wrong = batch.add(vk::raw<std::int64_t>("LPUSH", "square:12", "x"));

    const vk::pipeline_result done = cluster.execute(batch);
    std::cout << "hits " << done[hits].value() << ", square " << done[square].value() << '\n';
    // If one command fails, the others still run.
    if (!done[wrong]) std::cout << "refused: " << done[wrong].error().server_code() << '\n';
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 04_pipeline URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};
        fill(cluster);
        mixed_types(cluster);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
