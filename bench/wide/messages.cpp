// The row for receiving messages. A script publishes them in bursts, so that publishing costs the client almost
// nothing.
#include <string>

#include <valkeyxx/async_subscriber.hpp>
#include <valkeyxx/subscriber.hpp>

#include "wide/run.hpp"

namespace valkeyxx::bench::wide {
namespace {

constexpr std::string_view channel = "news";

/// Asks for the next burst when the last one has arrived. In a cluster, the channel is a shard channel.
class bursts {
  public:
    explicit bursts(run& r) : run_{r}, publisher_{r.clients.links()[r.clients.node_of(channel)]} {}

    void publish() {
        sent_ = run_.data.next().value;
        publisher_.ask({"EVAL", "for i = 1, ARGV[3] do redis.call(ARGV[1], KEYS[1], ARGV[2]) end", "1", channel,
                        run_.clients.is_cluster() ? "SPUBLISH" : "PUBLISH", sent_, std::to_string(length)});
    }
    /// Returns whether more will come.
    bool received(const std::string& from, const std::string& payload) {
        expect(from == channel && payload == sent_);
        if (++count_ % length != 0) return true;
        if (!run_.time.step(length)) return false;
        publish();
        return true;
    }

  private:
    static constexpr std::size_t length = 500;

    run& run_;
    link& publisher_;
    std::string_view sent_;
    std::size_t count_ = 0;
};

void subscribe(const run& r, basic_subscriber& feed) {
    if (r.clients.is_cluster()) {
        feed.ssubscribe(channel);
    } else {
        feed.subscribe(channel);
    }
}

void take_messages(run& r) {
    bursts source{r};
    subscriber feed = r.clients.sync().subscriber();
    subscribe(r, feed);
    feed.ready(std::chrono::minutes{1}).value();
    source.publish();
    for (;;) {
        const message m = feed.next_message();
        if (!source.received(m.channel, m.payload)) return;
    }
}

void listen_to_messages(run& r) {
    bursts source{r};
    semaphore over;
    async_subscriber feed = r.clients.async().subscriber();
    feed.listen([&](const message& m) {
        if (m.what == message_kind::subscribed) return source.publish();
        expect(m.is_message());
        if (!source.received(m.channel, m.payload)) over.release();
    });
    subscribe(r, feed);
    over.acquire();
}

void messages_by_hand(run& r, std::size_t /*width*/) {
    bursts source{r};
    link feed = r.clients.new_link(channel);
    feed.ask({r.clients.is_cluster() ? "SSUBSCRIBE" : "SUBSCRIBE", channel});
    source.publish();
    for (;;) {
        const link::reply m = feed.next();
        const auto parts = elements_of(*m);
        expect(parts.size() == 3);
        if (!source.received(converted<std::string>(*parts[1]), converted<std::string>(*parts[2]))) return;
    }
}

}  // namespace

void add_messages(std::vector<row>& rows) {
    rows.push_back({.name = "messages",
                    .pipelines = take_messages,
                    .callbacks = listen_to_messages,
                    .baseline = messages_by_hand});
}

}  // namespace valkeyxx::bench::wide
