// Prints all keys of a cluster as an element of recordings.hpp. It only uses what all released versions have.
#pragma once

#include <cstdint>
#include <iomanip>
#include <iostream>
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <valkeyxx/scan.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing {

class key_printer {
  public:
    key_printer(cluster& servers, std::string release) : servers_{servers}, release_{std::move(release)} {}

    void print(const std::string& subject) {
        std::set<std::string> keys;
        auto all = scan(servers_);
        while (auto key = all.next()) keys.insert(*key);
        std::cout << "{\"" << release_ << "\", \"" << subject << "\", {\n";
        for (const std::string& key : keys) print_key(key);
        std::cout << "}},\n";
    }

  private:
    using words = std::vector<std::string>;

    static void print_literal(const std::string& bytes) {
        std::cout << '"';
        for (const char each : bytes) {
            if (each >= ' ' && each <= '~' && each != '?') {
                std::cout << (each == '"' || each == '\\' ? "\\" : "") << each;
            } else {
                std::cout << '\\' << std::oct << std::setw(3) << std::setfill('0') << +static_cast<unsigned char>(each);
            }
        }
        std::cout << (bytes.find('\0') == std::string::npos ? "\"" : "\"sv");
    }

    static void print_command(words all, const words& more = {}) {
        all.insert(all.end(), more.begin(), more.end());
        const char* before = "    {";
        for (const std::string& word : all) {
            std::cout << std::exchange(before, ", ");
            print_literal(word);
        }
        std::cout << "},\n";
    }

    void print_key(const std::string& key) {
        const auto type = servers_.execute(raw<std::string>("TYPE", key));
        if (type == "string") {
            print_command({"SET", key, servers_.execute(raw<std::string>("GET", key))});
        } else if (type == "list") {
            print_command({"RPUSH", key}, servers_.execute(raw<words>("LRANGE", key, "0", "-1")));
        } else if (type == "hash") {
            print_command({"HSET", key}, servers_.execute(raw<words>("HGETALL", key)));
        } else if (type == "zset") {
            for (const std::string& member : servers_.execute(raw<words>("ZRANGE", key, "0", "-1"))) {
                print_command({"ZADD", key, servers_.execute(raw<std::string>("ZSCORE", key, member)), member});
            }
        } else if (type == "stream") {
            print_stream(key);
        } else {
            throw std::runtime_error{"key_printer.hpp cannot print " + key + ": add its type, " + type};
        }
        const auto lifetime = servers_.execute(raw<std::int64_t>("PTTL", key));
        if (lifetime > 0) print_command({"PEXPIRE", key, std::to_string(lifetime)});
    }

    void print_stream(const std::string& key) {
        using entries = std::vector<std::tuple<std::string, words>>;
        using pending = std::vector<std::tuple<std::string, std::string, std::int64_t, std::int64_t>>;
        for (const auto& [id, fields] : servers_.execute(raw<entries>("XRANGE", key, "-", "+"))) {
            print_command({"XADD", key, id}, fields);
        }
        for (const auto& group : servers_.execute(commands::xinfo_groups(key))) {
            print_command({"XGROUP", "CREATE", key, group.name, group.last_delivered_id});
            for (const auto& [id, consumer, idle, deliveries] :
                 servers_.execute(raw<pending>("XPENDING", key, group.name, "-", "+", "100"))) {
                print_command({"XCLAIM", key, group.name, consumer, "0", id, "RETRYCOUNT", std::to_string(deliveries),
                               "FORCE", "JUSTID"});
            }
        }
    }

    cluster& servers_;
    std::string release_;
};

}  // namespace valkeyxx::testing
