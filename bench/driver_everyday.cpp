// Our clients in the scenarios `everyday_*`: with typed commands and typed results, in pipelines and with callbacks.
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/pubsub.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/transaction.hpp>

#include "async_run.hpp"
#include "everyday.hpp"

namespace valkeyxx::bench {
namespace {

// Each row has make(), which builds the command for a key, and is_right() for its result.
struct row {
    explicit row(const job& j) : keys{j.keys}, load{j} {}

    const keyspace& keys;
    everyday load;
};

struct get_row : row {
    using row::row;
    using reply = std::optional<std::string>;
    [[nodiscard]] auto make(std::uint32_t key) const { return commands::get(keys.key(key)); }
    [[nodiscard]] bool is_right(std::uint32_t key, const reply& got) const {
        return got && keys.holds(key, std::string_view{*got});
    }
};

struct script_row : row {
    using row::row;
    using reply = std::pair<std::int64_t, std::int64_t>;
    [[nodiscard]] auto make(std::uint32_t key) const {
        return code.call<reply>(keys.key(key), everyday::script_argument);
    }
    static bool is_right(std::uint32_t /*key*/, const reply& got) {
        return everyday::is_script_reply(got.first, got.second);
    }

    script code{load.script_text()};
};

struct set_row : row {
    using row::row;
    using reply = bool;
    [[nodiscard]] auto make(std::uint32_t key) const {
        return commands::set(load.written(key).text(), keys.value(key), everyday::expiry);
    }
    static bool is_right(std::uint32_t /*key*/, reply was_set) { return was_set; }
};

struct publish_row : row {
    using row::row;
    using reply = std::int64_t;
    [[nodiscard]] auto make(std::uint32_t key) const { return commands::publish(keys.key(key), load.message(key)); }
    static bool is_right(std::uint32_t /*key*/, reply receivers) { return receivers == 0; }
};

struct hmget_row : row {
    using row::row;
    using reply = std::vector<std::optional<std::string>>;
    [[nodiscard]] auto make(std::uint32_t key) const {
        return commands::hmget(load.hash(key).name(), service::fields[0], service::fields[1]);
    }
    [[nodiscard]] bool is_right(std::uint32_t key, const reply& got) const {
        if (got.size() != 2) return false;
        const std::optional<std::string>& first = got[0];
        const std::optional<std::string>& second = got[1];
        return first && second && load.is_hmget_reply(key, *first, *second);
    }
};

struct hgetall_row : row {
    using row::row;
    using reply = std::unordered_map<std::string, std::string>;
    [[nodiscard]] auto make(std::uint32_t key) const { return commands::hgetall(load.hash(key).name()); }
    [[nodiscard]] bool is_right(std::uint32_t key, const reply& got) const { return load.is_hgetall_reply(key, got); }
};

struct transaction_row : row {
    using row::row;
    using reply = pipeline_result;
    [[nodiscard]] transaction make(std::uint32_t key) const {
        const everyday::own_name counter = everyday::counter(keys, key);
        transaction both;
        both.add(commands::incr(counter.text()));
        both.add(commands::expire(counter.text(), everyday::expiry));
        return both;
    }
    static bool is_right(std::uint32_t /*key*/, const reply& got) {
        return everyday::is_transaction_reply(got.get<std::int64_t>(0).value(), got.get<bool>(1).value());
    }
};

template <class Row>
void run_pipelines_of(job& j) {
    cluster client{settings(j)};
    const Row each{j};
    std::vector<std::uint32_t> keys(j.what.width);
    j.repeat([&] {
        pipeline batch;  // a new one each time, as in the manual
        for (std::uint32_t& key : keys) batch.add(each.make(key = j.pick()));
        const pipeline_result results = client.execute(batch);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            const auto got = results.get<typename Row::reply>(i);
            if (!got) die_of(got.error());
            if (!each.is_right(keys[i], *got)) j.wrong_reply(keys[i]);
        }
    });
}

template <class Row>
class callbacks_of : public async_run {
  public:
    using async_run::async_run;

    void send() {
        const async_load::request r = load_.next();
        client_.execute(each_.make(r.key), [this, r](const result<typename Row::reply>& got) {
            if (!got) die_of(got.error());
            if (!each_.is_right(r.key, *got)) job_.wrong_reply(r.key);
            load_.finished(r);
            if (load_.wants_more()) send();
        });
    }

  private:
    Row each_{job_};
};

template <class Row>
void run_callbacks_of(job& j) {
    callbacks_of<Row>{j}.run(&callbacks_of<Row>::send);
}

template <class Row>
struct both_ways {
    explicit both_ways(std::string_view scenario)
        : in_pipelines{"valkeyxx", {scenario}, run_pipelines_of<Row>},
          with_callbacks{"valkeyxx+callbacks", {scenario}, run_callbacks_of<Row>} {}

    registration in_pipelines;
    registration with_callbacks;
};

// NOLINTBEGIN(bugprone-throwing-static-initialization): without memory, the program may end
const both_ways<get_row> everyday_gets{"everyday_get"};
const both_ways<script_row> everyday_scripts{"everyday_script"};
const both_ways<script_row> everyday_long_scripts{"everyday_long_script"};
const both_ways<set_row> everyday_sets{"everyday_set"};
const both_ways<publish_row> everyday_messages{"everyday_publish"};
const both_ways<hmget_row> everyday_fields{"everyday_hmget"};
const both_ways<hgetall_row> everyday_hashes{"everyday_hgetall"};
// A pipeline cannot contain transactions.
const registration everyday_transactions{
    "valkeyxx+callbacks", {"everyday_transaction"}, run_callbacks_of<transaction_row>};
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace
}  // namespace valkeyxx::bench
