// Scans all keys of a cluster, also page by page, with a cursor from which another process can continue.
//
//   06_scan valkey://127.0.0.1:7000
#include <exception>
#include <iostream>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

void write_keys(vk::cluster& cluster) {
    vk::pipeline batch;
    for (int i = 0; i < 1000; ++i) batch.add(cmd::set("scan:" + std::to_string(i), "v"));
    cluster.execute(batch).throw_first_error();
    cluster.execute(cmd::hset("scan-hash", {{"one", "1"}, {"two", "2"}}));
}

int count_all(vk::cluster& cluster) {
    int keys = 0;
    for (const std::string& key : vk::scan(cluster, {.match = "scan:*", .unique = true})) keys += key.empty() ? 0 : 1;
    return keys;
}

// Uses a new client for each page, as different processes would: they only share the cursor.
int count_in_parts(const std::string& url) {
    int keys = 0;
    std::string cursor = "0";
    do {
        vk::cluster cluster{url};
        auto scan = vk::scan(cluster, {.match = "scan:*", .count = 200, .cursor = cursor});
        if (auto page = scan.next_page()) keys += static_cast<int>(page->size());
        cursor = scan.cursor();
    } while (cursor != "0");
    return keys;
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 06_scan URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};
        write_keys(cluster);
        std::cout << count_all(cluster) << " keys\n";
        std::cout << count_in_parts(argv[1]) << " keys in parts\n";
        for (const auto& [field, value] : vk::hscan(cluster, "scan-hash")) std::cout << field << " = " << value << '\n';
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
