// Moves money between accounts. Each transfer takes effect exactly once, also if a primary dies meanwhile.
//
//   transfers valkey://127.0.0.1:7000
//
// Without `exactly_once`, a lost reply would leave in doubt whether the money has moved. A failover can lose the last
// transfers, but never a half of one.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <iostream>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/transaction.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;
namespace cmd = vk::commands;

namespace {

class bank {
  public:
    explicit bank(vk::config settings) : cluster_{once(std::move(settings))} {}

    void open(int account, std::int64_t money) { cluster_.execute(cmd::set(key_of(account), std::to_string(money))); }

    /// After an error with `may_have_run()`, for example because the cluster was down for 30 s, another call could move
    /// the money twice.
    void transfer(int from, int to, std::int64_t money) {
        vk::transaction t;
        t.add(cmd::decrby(key_of(from), money));
        t.add(cmd::incrby(key_of(to), money));
        t.add(cmd::incr(transfers));
        cluster_.execute(t).throw_first_error();
    }

    std::int64_t balance(int account) { return cluster_.execute(cmd::get(key_of(account)).as<std::int64_t>()); }
    std::int64_t count() { return cluster_.execute(cmd::get(transfers).as<std::int64_t>()); }

  private:
    static constexpr auto transfers = "{bank}:transfers";

    // The hash tag puts all accounts into one slot, which a transaction requires.
    static std::string key_of(int account) { return "{bank}:account:" + std::to_string(account); }

    static vk::config once(vk::config settings) {
        settings.repeat = vk::repeat_policy::exactly_once;
        // At its deadline, a transfer is in doubt. With the server's defaults, a failover takes more than 15 s.
        settings.command_timeout = std::max<std::chrono::milliseconds>(settings.command_timeout, 30s);
        return settings;
    }

    vk::cluster cluster_;
};

void move_money(bank all) {
    constexpr int accounts = 10;
    constexpr int transfers = 20'000;
    for (int i = 0; i < accounts; ++i) all.open(i, 1000);
    std::atomic<int> left = transfers;
    std::vector<std::future<void>> tellers;
    for (unsigned seed = 1; seed <= 4; ++seed) {
        tellers.push_back(std::async(std::launch::async, [&, seed] {
            std::minstd_rand random{seed};
            const auto any = [&](unsigned below) { return static_cast<int>(random() % below); };
            while (--left >= 0) all.transfer(any(accounts), any(accounts), any(100));
        }));
    }
    for (auto& teller : tellers) teller.get();
    std::int64_t money = 0;
    for (int i = 0; i < accounts; ++i) money += all.balance(i);
    std::cout << all.count() << " of " << transfers << " transfers are in the books, the accounts hold " << money
              << '\n';
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: transfers URL\n";
        return 2;
    }
    try {
        move_money(bank{vk::parse_url(argv[1]).value()});
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
