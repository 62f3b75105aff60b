// Our asynchronous client, on a loop that the driver runs.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/io_context.hpp>

#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/commands/strings.hpp>

#include "async_load.hpp"
#include "own_client.hpp"

namespace valkeyxx::bench {

/// Each function with_...() of a subclass starts a chain of GETs, of which one is in flight at a time.
class async_run {
  public:
    explicit async_run(job& j) : job_{j}, load_{j}, client_{loop_, settings(j)} {
        warm_up_by(j, [this](const pipeline& gets) {
            std::optional<pipeline_result> replies;
            client_.execute(gets, [&replies](pipeline_result all) { replies = std::move(all); });
            while (!replies) loop_.run_one();
            return *std::move(replies);
        });
    }

    template <class Run>
    void run(void (Run::*start_chain)()) {
        load_.start();
        while (load_.wants_more()) (static_cast<Run*>(this)->*start_chain)();
        while (load_.in_flight() != 0) loop_.run_one();
        load_.stop();
    }

  protected:
    // Keys are random, so the deadlines have no order. They suffice under Valgrind, too.
    static std::chrono::milliseconds time_left(const async_load::request& r) {
        return std::chrono::milliseconds{8000 + r.key % 8192};
    }
    [[nodiscard]] command<std::optional<std::string>> get(const async_load::request& r) const {
        return commands::get(job_.keys.key(r.key));
    }
    void finished(const async_load::request& r, const std::optional<std::string>& value) {
        if (!value) job_.wrong_reply(r.key);
        load_.finished(r, std::string_view{*value});
    }

    job& job_;
    async_load load_;
    boost::asio::io_context loop_{1};
    async_cluster client_;
};

}  // namespace valkeyxx::bench
