// A SOCKS5 or HTTP proxy that connects clients to servers on this machine.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "testing/system/socket.hpp"

namespace valkeyxx::testing {

class tunnel_proxy {
  public:
    enum class kind : std::uint8_t { socks5, http };
    enum class mood : std::uint8_t {
        serving,
        silent,   ///< accepts connections and reads, but never answers
        closing,  ///< closes each connection after the first bytes
    };
    struct options {
        kind speaks = kind::socks5;
        std::string username = {};  ///< empty: anybody may use it
        std::string password = {};
        /// Host names that only the proxy knows. All of them are 127.0.0.1.
        std::set<std::string> hosts = {};
        mood behaves = mood::serving;
        std::string slow = {};  ///< "host:port": the proxy takes 1500 ms to connect to it
    };

    explicit tunnel_proxy(options how);
    tunnel_proxy(const tunnel_proxy&) = delete;
    tunnel_proxy& operator=(const tunnel_proxy&) = delete;
    ~tunnel_proxy();

    std::uint16_t port() const { return port_; }
    /// With user and password.
    std::string url() const;
    /// How often clients have asked for each "host:port".
    std::map<std::string, int> asked();

  private:
    void accept_all();
    void serve(int client);
    std::string target_by_socks(int client) const;
    std::string target_by_http(int client) const;
    unique_fd connect_to(const std::string& target);
    void relay(int client, int server) const;

    options how_;
    std::mutex mutex_;
    std::map<std::string, int> asked_;
    std::uint16_t port_;
    unique_fd listener_;
    unique_fd stop_;
    std::list<std::thread> served_;
    std::thread thread_;  // last: it uses the others
};

}  // namespace valkeyxx::testing
