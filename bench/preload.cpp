// Preloading by the raw loop's own means.
#include "preload.hpp"

#include <set>

#include "everyday.hpp"
#include "raw_protocol.hpp"
#include "raw_socket.hpp"
#include "service.hpp"
#include "ycsb/workload.hpp"

namespace valkeyxx::bench {
namespace {

void set_all(const keyspace& keys, std::span<const std::uint16_t> ports) {
    const raw_command command(keys, true);
    const raw_reply reply(keys, true);
    auto sockets = connect_all(ports);
    std::string request = command.bytes();
    raw_reader reader(reply.size());
    for (std::uint32_t key = 0; key < key_count; ++key) {
        command.patch(request.data(), key);
        raw_socket& socket = sockets[ports.size() == 1 ? 0 : owner_of(slot_of(keys.key(key)))];
        socket.send_all(request);
        for (bool answered = false; !answered;) {
            reader.take(socket.receive(reader.space()), [&](const char* bytes) {
                if (!reply.answers(key, bytes))
                    die("a server refused to set a key: is the cluster laid out as expected?");
                answered = true;
            });
        }
    }
}

void set_hashes(std::span<const std::uint16_t> ports) {
    const keyspace keys(service::value_size);
    auto sockets = connect_all(ports);
    for (std::uint32_t key = 0; key < key_count; ++key) {
        if (!service::is_hash(key)) continue;
        const service::hash hash{keys, key};
        std::string request = "HSET " + std::string{hash.name()};
        for (std::size_t i = 0; i < service::fields.size(); ++i)
            request.append(" ").append(service::fields[i]).append(" ").append(hash.value(i));
        const std::string reply = sockets[ports.size() == 1 ? 0 : owner_of(slot_of(hash.name()))].ask(request, "\r\n");
        if (!reply.starts_with(':')) die("a server refused to set a hash: " + reply);
    }
}

void set_counters(std::uint16_t port) {
    const keyspace keys(service::value_size);
    raw_socket socket{port};
    for (std::uint32_t key = 0; key < key_count; ++key) {
        const std::string name{everyday::counter(keys, key).text()};
        const std::string reply = socket.ask("SET " + name + " " + std::to_string(everyday::first_count), "\r\n");
        if (!reply.starts_with('+')) die("a server refused to set a counter: " + reply);
    }
}

void set_records(std::span<const std::uint16_t> ports) {
    const ycsb::records all;
    auto sockets = connect_all(ports);
    for (std::uint32_t record = 0; record < key_count; ++record) {
        std::string request = "HSET " + std::string{all.name(record)};
        for (std::size_t i = 0; i < ycsb::fields.size(); ++i)
            request.append(" ").append(ycsb::fields[i]).append(" ").append(all.value(record, i));
        const std::string reply = sockets[owner_of(slot_of(all.name(record)))].ask(request, "\r\n");
        if (!reply.starts_with(':')) die("a server refused to set a record: " + reply);
    }
}

}  // namespace

void preload(const server_ports& servers) {
    std::set<std::size_t> value_sizes;
    for (const scenario& s : all_scenarios()) value_sizes.insert(s.value_size);
    for (const std::size_t size : value_sizes) {
        const keyspace keys(size);
        set_all(keys, std::span(&servers.standalone, 1));
        set_all(keys, servers.cluster);
    }
    set_hashes(servers.cluster);
    set_hashes(std::span(&servers.standalone, 1));
    set_counters(servers.standalone);
    set_records(servers.cluster);
    if (servers.replicated[0] != 0) set_all(keyspace(16), std::span(servers.replicated).first(1));
}

}  // namespace valkeyxx::bench
