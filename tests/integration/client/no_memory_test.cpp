// Replies for which there is no memory, in a child that may not have much.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <fstream>
#include <future>
#include <optional>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/processes/in_child.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/admin.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::no_memory_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct servers {
    valkey_server one{};
    void wait() {
        one.wait();
        admin{one.port(), {.timeout = 30s}}({"SETRANGE", "large", "99999999", "x"});
        one.admin()({"SET", "small", "1"});
    }
};

const auto registered = use_world<servers>();

config settings() {
    config c{.seeds = {{"127.0.0.1", world<servers>().one.port()}}};
    c.command_timeout = 60s;  // a busy machine takes seconds to find room for so large a reply
    return c;
}

/// From now on this process gets no more than this.
void allow_megabytes(std::size_t more) {
    std::size_t pages = 0;
    std::ifstream{"/proc/self/statm"} >> pages;
    const rlimit most{.rlim_cur = pages * 4096 + (more << 20U), .rlim_max = RLIM_INFINITY};
    expect(::setrlimit(RLIMIT_AS, &most) == 0, "no limit can be set");
}

template <class R>
void expect_too_large(const result<R>& r) {
    expect(!r, "there was memory for it");
    expect(r.error() == errc::out_of_memory, r.error().message());
    expect(r.error().code() == std::errc::not_enough_memory, "the standard has another word for it");
    expect(r.error().executed() == executed::yes, "the server has answered");
}

class no_memory : public ::testing::Test {
  protected:
    void SetUp() override {
        if (sanitized) GTEST_SKIP() << "a sanitizer needs the address space for itself";
    }
};

TEST_F(no_memory, for_a_reply_is_an_error_of_its_command) {
    // Enough for none of it; for the bytes as they come, and not for the values.
    for (const std::size_t megabytes : {64U, 150U}) {
        EXPECT_EQ(in_child([&] {
                      client c{settings()};
                      c.execute(get("small"));
                      allow_megabytes(megabytes);
                      for (int i = 0; i < 3; ++i) {
                          expect_too_large(c.try_execute(mget("large")));
                          expect(c.execute(get("small")) == "1", "the client is of no use any more");
                      }
                  }),
                  "")
            << megabytes;
        EXPECT_EQ(in_child([&] {
                      async_client c{settings()};
                      c.execute(get("small"), boost::asio::use_future).get();
                      allow_megabytes(megabytes);
                      for (int i = 0; i < 3; ++i) {
                          expect_too_large(c.try_execute(mget("large"), boost::asio::use_future).get());
                          expect(c.execute(get("small"), boost::asio::use_future).get() == "1", "of no use any more");
                      }
                  }),
                  "")
            << megabytes;
    }
}

TEST_F(no_memory, for_a_long_string_is_an_error_too_but_it_is_needed_only_once) {
    EXPECT_EQ(in_child([&] {
                  client c{settings()};
                  async_client started{settings()};
                  c.execute(get("small"));
                  started.execute(get("small"), boost::asio::use_future).get();
                  allow_megabytes(64);
                  for (int i = 0; i < 3; ++i) {
                      expect_too_large(c.try_execute(get("large")));
                      expect_too_large(started.try_execute(get("large"), boost::asio::use_future).get());
                      expect(c.execute(get("small")) == "1", "the client is of no use any more");
                      expect(started.execute(get("small"), boost::asio::use_future).get() == "1", "of no use any more");
                  }
                  allow_megabytes(120);
                  for (int i = 0; i < 3; ++i) {
                      expect(c.execute(get("large"))->size() == 100'000'000, "the value is too short");
                      expect(started.execute(get("large"), boost::asio::use_future).get()->size() == 100'000'000,
                             "the value is too short");
                  }
              }),
              "");
}

TEST_F(no_memory, for_one_reply_of_a_pipeline_leaves_the_others) {
    for (const std::size_t megabytes : {64U, 150U}) {
        EXPECT_EQ(in_child([&] {
                      client c{settings()};
                      c.execute(get("small"));
                      allow_megabytes(megabytes);
                      pipeline batch;
                      const auto before = batch.add(get("small"));
                      const auto large = batch.add(get("large"));
                      const auto behind = batch.add(get("small"));
                      const auto done = c.execute(batch);
                      expect(done[before].value() == "1", "the one before it");
                      expect_too_large(done[large]);
                      expect(done[behind].value() == "1", "the one behind it");
                  }),
                  "")
            << megabytes;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::no_memory_test
