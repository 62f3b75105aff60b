// The two ends of a TCP connection on this machine, on any system.
#pragma once

#include <gtest/gtest.h>

#include <array>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "io/system/system.hpp"

namespace valkeyxx::testing {

/// The end under test comes from system::open_socket(). That of the peer is Asio's, and blocks.
class connected_sockets {
  public:
    connected_sockets() {
        tcp::acceptor listener{loop_, {boost::asio::ip::address_v4::loopback(), 0}};
        own_.assign(tcp::v4(), static_cast<tcp::socket::native_handle_type>(io::system::open_socket(AF_INET)));
        own_.async_connect(listener.local_endpoint(), [](boost::system::error_code ec) { EXPECT_FALSE(ec) << ec; });
        loop_.run();
        listener.accept(peer_);
        peer_.set_option(tcp::no_delay{true});
    }
    [[nodiscard]] int own() { return static_cast<int>(own_.native_handle()); }
    [[nodiscard]] boost::asio::ip::tcp::socket& peer() { return peer_; }

    /// The peer sends a byte. Returns when it has arrived.
    void say() {
        peer_.send(boost::asio::buffer("x", 1));
        own_.wait(tcp::socket::wait_read);
    }
    /// Reads that byte.
    void hear() {
        std::array<char, 1> byte{};
        EXPECT_EQ(io::system::receive(own(), byte).bytes, 1U);
    }
    void end() { peer_.close(); }
    void close_own() { own_.close(); }

  private:
    using tcp = boost::asio::ip::tcp;

    boost::asio::io_context loop_;
    tcp::socket own_{loop_};
    tcp::socket peer_{loop_};
};

}  // namespace valkeyxx::testing
