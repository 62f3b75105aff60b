// JSON documents, a Bloom filter and a search, on an empty server that has these modules.
//
//   modules valkey://127.0.0.1:6379
#include <exception>
#include <iostream>
#include <string>

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/modules/bloom.hpp>
#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/search.hpp>

namespace vk = valkeyxx;
namespace search = vk::search;
namespace cmd = vk::commands;

namespace {

void change_a_document(vk::client& client, const std::string& city) {
    client.execute(cmd::json_set("user:1", R"({"visits":0})"));
    client.execute(cmd::json_set("user:1", "$.city", cmd::json_quote(city)));
    client.execute(cmd::json_numincrby("user:1", "$.visits", 1));
    for (int visits : client.execute(cmd::json_get<int>("user:1", "$.visits"))) std::cout << visits << " visit\n";
}

void remember(vk::client& client, const std::string& page) {
    client.execute(cmd::bf_reserve("seen", {.capacity = 100'000, .error_rate = 0.001}));
    if (client.execute(cmd::bf_add("seen", page))) std::cout << page << " is new\n";
}

void find_films(vk::client& client, const std::string& genre) {
    client.execute(
        cmd::ft_create("films", {.prefixes = {"film:"}}, {search::tag_field{"genre"}, search::numeric_field{"year"}}));
    client.execute(cmd::hset("film:alien", "genre", "science fiction", "year", 1979));

    const auto found =
        client.execute(cmd::ft_search("films", search::tag("genre", genre) && search::below("year", 2000)));
    for (const auto& hit : found.hits) std::cout << hit.key << " is from " << hit.document.at("year") << '\n';
}

}  // namespace

int main(int argc, char** argv) try {
    if (argc != 2) {
        std::cerr << "usage: modules URL\n";
        return 2;
    }
    vk::client client{argv[1]};
    change_a_document(client, "London");
    remember(client, "/about");
    find_films(client, "science fiction");
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
