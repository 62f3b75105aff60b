// The best scores of a game's players, in order. A game server collects scores and sends them together.
//
//   leaderboard valkey://127.0.0.1:7000
//
// If a primary dies, the server keeps the scores until a replica has them, so none is lost. New scores then appear
// later.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/server.hpp>
#include <valkeyxx/commands/sorted_sets.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/transaction.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;
namespace cmd = vk::commands;

namespace {

/// Only one thread may use it at a time.
class leaderboard {
  public:
    leaderboard(vk::config settings, std::string key) : cluster_{std::move(settings)}, key_{std::move(key)} {}

    void add(const std::string& player, double score) {
        const auto [best, is_new] = unsent_.try_emplace(player, score);
        if (!is_new) best->second = std::max(best->second, score);
    }

    /// Sends the scores that were added. Call it regularly. If it returns false, no replica has confirmed them, and the
    /// next call sends them again. That is harmless: ZADD with GT keeps the best score of each player.
    bool flush() {
        if (unsent_.empty()) return true;
        vk::transaction t;
        t.add(cmd::zadd(key_, unsent_, {.condition = cmd::zadd_if::greater}));
        t.add(cmd::incr("{" + key_ + "}:flushes"));  // so that there is a write to confirm, also the second time
        t.confirmed_by(1);
        const auto done = cluster_.try_execute(t);
        if (!done || !done->ok()) return false;
        unsent_.clear();
        return true;
    }

    cmd::member_scores best(std::int64_t count) {
        return cluster_.execute(cmd::zrange_with_scores(key_, 0, count - 1, cmd::sort_order::descending));
    }

    /// Returns 1 for the best player; nullopt for one without a score.
    std::optional<std::int64_t> place_of(const std::string& player) {
        const std::optional<std::int64_t> better = cluster_.execute(cmd::zrevrank(key_, player));
        if (!better) return std::nullopt;
        return *better + 1;
    }

  private:
    vk::cluster cluster_;
    std::string key_;
    std::map<std::string, double> unsent_;
};

void play(leaderboard& board) {
    for (int round = 0; round < 500; ++round) {
        for (int player = 0; player < 50; ++player) {
            board.add("player " + std::to_string(player), (player * 7919 + round * 104'729) % 1'000'003);
        }
        if (!board.flush()) std::cerr << "scores are sent again later\n";
    }
    while (!board.flush()) std::cerr << "waiting for a replica\n";
    for (const auto& [player, score] : board.best(3)) std::cout << player << " has " << score << '\n';
    std::cout << "player 7 has place " << board.place_of("player 7").value_or(0) << '\n';
}

// Without a replica, no write is ever confirmed.
bool has_replicas(const vk::config& settings) {
    const auto primaries = vk::cluster{settings}.execute_each(cmd::info("replication"), vk::on_all_primaries());
    return std::ranges::none_of(primaries, [](const auto& primary) {
        return primary.reply.value().find("connected_slaves:0") != std::string::npos;
    });
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: leaderboard URL\n";
        return 2;
    }
    try {
        const vk::config settings = vk::parse_url(argv[1]).value();
        if (!has_replicas(settings)) {
            std::cerr << "each shard needs a replica; the cluster of `valkeyxx playground` has them\n";
            return 1;
        }
        leaderboard board{settings, "scores:2026"};
        play(board);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
