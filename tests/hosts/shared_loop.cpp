// Hands its io_context to a client, without <valkeyxx/asio.hpp>. Both sides have sockets and timers in it.
#include <iostream>
#include <utility>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/commands/strings.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/connect_pair.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>

int main(int /*argc*/, char** argv) try {
    namespace asio = boost::asio;
    asio::io_context loop;
    valkeyxx::async_client client{loop, argv[1]};
    asio::local::stream_protocol::socket reader{loop};
    asio::local::stream_protocol::socket writer{loop};
    asio::local::connect_pair(reader, writer);

    const auto strand = asio::make_strand(loop);
    asio::steady_timer timer{strand, std::chrono::hours{1}};
    timer.async_wait([&](boost::system::error_code why) {
        if (why == asio::error::operation_aborted && strand.running_in_this_thread()) std::cout << "aborted\n";
        writer.close();
    });
    char byte = 0;
    reader.async_read_some(asio::buffer(&byte, 1), [&](boost::system::error_code why, std::size_t) {
        if (why == asio::error::eof) std::cout << "end of file\n";
        client.close();
    });
    client.execute(valkeyxx::commands::set("loop", "shared"), [&](const valkeyxx::result<bool>& written) {
        if (written.value() && loop.get_executor().running_in_this_thread()) std::cout << "written\n";
        timer.cancel();
    });
    loop.run();
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
