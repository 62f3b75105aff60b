// A small repository class: the code under test. It knows nothing of the tests.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

class wallets {
  public:
    explicit wallets(const std::string& url) : cluster_{url} {}

    std::int64_t balance(const std::string& user) {
        return cluster_.execute(cmd::get("wallet:" + user).as<std::optional<std::int64_t>>()).value_or(0);
    }
    void deposit(const std::string& user, std::int64_t cents) {
        cluster_.execute(cmd::incrby("wallet:" + user, cents).exactly_once());
    }
    void deposit_with_naive_retry(const std::string& user, std::int64_t cents) {
        const auto add = cmd::incrby("wallet:" + user, cents);
        if (!cluster_.try_execute(add)) cluster_.execute(add);  // wrong: the first attempt may have run
    }

  private:
    vk::cluster cluster_;
};
