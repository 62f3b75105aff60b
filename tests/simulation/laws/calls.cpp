#include "laws/calls.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <valkeyxx/borrowed.hpp>
#include <valkeyxx/detail/text_reply.hpp>

namespace valkeyxx::simulation::laws {
namespace {

command<value> with_options(command<value> c, const call_options& o) {
    if (o.within) c = std::move(c).within(*o.within);
    if (o.read) c = std::move(c).read(*o.read);
    if (o.at_most_stale) c = std::move(c).at_most_stale(*o.at_most_stale);
    if (o.confirmed_by != 0 || o.unconfirmed) c = std::move(c).confirmed_by(o.confirmed_by);
    if (o.apart) c = std::move(c).apart();
    if (o.exactly_once) c = std::move(c).exactly_once();
    if (o.repeatable) c = std::move(c).repeatable();
    if (o.no_retry) c = std::move(c).retry(retry_on::nothing);
    return c;
}

target target_of(const stage& s, const call_record& r) {
    const std::array all{on_primary(),      on_replica(),     on_slot(s.servers.keys.keys()[r.key].slot),
                         on_default_node(), on_random_node(), on_all_nodes(),
                         on_all_replicas()};
    return all[static_cast<std::size_t>(r.options.target) - 1];
}

time_point deadline_for(const call_record& r, const config& c) {
    if (r.options.within) return r.started + *r.options.within;
    const bool waits = r.blocks() && !c.limit_blocking && r.how != way::transaction;
    if (waits && r.blocks_for == duration{}) return time_point::max();
    return r.started + c.command_timeout + (waits ? r.blocks_for : duration{});
}

}  // namespace

command<value> calls::command_for(const call_record& r) {
    const std::string& key = stage_.name_of(r.key);
    const std::string mark = "@" + std::to_string(r.number);
    const auto ms = r.blocks_for / std::chrono::milliseconds{1};
    const std::string seconds = std::to_string(ms / 1000) + "." + std::to_string(1000 + ms % 1000).substr(1);
    const bool has_large = stage_.plan.large_percent != 0;
    const bool lends = r.number % (has_large ? 2 : 7) == 0;
    const auto read = [&](const command<value>& c) {
        if (!lends || r.options.target != aim::none) return c;
        return c.into(memory_.lend(r, std::string(32768 + (has_large ? large_value : 0), '\0'))).as<value>();
    };
    const auto write = [&](const char* name, std::string text) {
        return lends ? raw(name, key, borrowed{memory_.lend(r, std::move(text))}) : raw(name, key, text);
    };
    const auto plain = [&]() -> command<value> {
        switch (r.what) {
            case verb::read:
                return read(raw("GETRANGE", key, "0", std::to_string(range_base + r.number)));
            case verb::cached_read:
                return read(raw("GET", key)).cached(std::chrono::seconds{30});
            case verb::read_many:
                return across_slots(raw("MGET", key, stage_.name_of(stage_.key_beside(r.key)),
                                        stage_.servers.keys.keys()[r.key].tag + mark));
            case verb::set: {
                const bool large = stage_.servers.random.percent(stage_.plan.large_percent);
                return write("SET", mark + std::string(large ? large_value : 0, ' '));
            }
            case verb::append:
                return r.module_command != nullptr ? raw(r.module_command, key, mark + ";")
                                                   : write("APPEND", mark + ";");
            case verb::remove_nothing:
                if (r.how != way::transaction) return raw("SREM", key, mark);
                return across_slots(raw("DEL", stage_.servers.keys.keys()[r.key].tag + mark, "missing"));
            case verb::push:
                return raw("RPUSH", key, mark);
            case verb::pop:
                return raw("BLPOP", key, seconds);
            case verb::move:
                return raw("BLMOVE", key, stage_.name_of(r.key + 1), "LEFT", "RIGHT", seconds);
            case verb::publish:
                return raw("PUBLISH", stage_.channel_of(channel_kind::channel), mark);
            case verb::shard_publish:
                return raw("SPUBLISH", stage_.channel_of(channel_kind::shard), mark);
            case verb::echo:
                return raw("ECHO", mark);
            case verb::ping:
                return raw("PING", mark);
            case verb::watch:
                return raw("WATCH", key);
            case verb::multi:
                return raw("MULTI");
            case verb::exec:
                break;
        }
        return raw("EXEC");
    };
    return with_options(plain(), r.options);
}

call_record& calls::enter(call_record r) {
    r.by = party_;
    r.thread = this;
    call_record& entered = stage_.calls.add(std::move(r));
    entered.deadline = deadline_for(entered, stage_.settings());
    stage_.servers.log([&] { return "start " + stage_.calls.describe(entered); });
    return entered;
}

void calls::finish(call_record& r, reply_view reply) {
    const std::string* const buffer = r.reads() && !reply.is_null() ? memory_.of(r) : nullptr;
    const detail::text_reply in_buffer{
        buffer != nullptr ? std::string_view{*buffer}.substr(0, reply.as_unsigned().value()) : ""};
    if (buffer != nullptr) reply = in_buffer;
    if (reply.text().find(lent_memory::overwritten) != std::string_view::npos)
        stage_.violates(symptom::wrong_reply, r, "it has read a value that was borrowed after the end of its call");
    if (reply.is_aggregate()) r.reply_size = reply.size();
    const bool has_text_inside = reply.is_aggregate() && !reply.empty() && r.what != verb::exec;
    const reply_view text = !has_text_inside ? reply : reply[r.what == verb::pop ? 1 : 0];
    if (text.kind() == value_kind::integer) {
        r.reply = std::to_string(*text.as_integer());
    } else if (!text.is_aggregate()) {
        r.reply = text.text().substr(0, text.text().find(' '));
    }
    stage_.calls.finish(r, std::nullopt);
}

void calls::ended() {
    if (--under_way_ == 0 || waits_for_one_) ended_.notify();
}

on_result<value> calls::finisher(call_record& r) {
    ++under_way_;
    return [this, &r](const result<value>& outcome) {
        if (outcome) {
            finish(r, *outcome);
        } else {
            stage_.calls.finish(r, outcome.error());
        }
        memory_.take_back(r);
        ended();
    };
}

on_result<pipeline_result> calls::finisher(std::vector<call_record*> batch) {
    ++under_way_;
    return [this, batch = std::move(batch)](const result<pipeline_result>& outcome) {
        for (std::size_t i = 0; i < batch.size(); ++i) {
            if (outcome && !outcome->failed(i)) {
                finish(*batch[i], outcome->reply(i));
            } else {
                stage_.calls.finish(*batch[i], outcome ? outcome->failure(i) : outcome.error());
            }
            memory_.take_back(*batch[i]);
        }
        ended();
    };
}

const call_record& calls::start(call_record r, tested_session* in) {
    if (in != nullptr) r.options.target = aim::none;
    call_record& entered = enter(std::move(r));
    if (in != nullptr) {
        in->start(command_for(entered), finisher(entered));
    } else if (entered.options.target != aim::none) {
        client_.start(command_for(entered), target_of(stage_, entered), finisher(entered));
    } else if (entered.options.cancelled_after) {
        client_.start(command_for(entered), *entered.options.cancelled_after, finisher(entered));
    } else {
        client_.start(command_for(entered), finisher(entered));
    }
    return entered;
}

void calls::start_on_each_primary(call_record r) {
    r.options.target = aim::none;
    call_record& entered = enter(std::move(r));
    client_.start_on_each_primary(command_for(entered), finisher(entered));
}

void calls::start_pipeline(std::vector<call_record> commands, const call_options& whole) {
    pipeline batch;
    if (whole.confirmed_by != 0 || whole.unconfirmed) batch.confirmed_by(whole.confirmed_by);
    batch.apart(whole.apart);
    const bool apart = whole.apart || std::any_of(commands.begin(), commands.end(),
                                                  [](const call_record& r) { return r.options.apart; });
    std::vector<call_record*> entered;
    for (call_record& r : commands) {
        r.how = way::pipeline;
        r.batch = entered.empty() ? 0 : entered.front()->number;
        call_record& one = enter(std::move(r));
        if (one.options.target == aim::none) {
            batch.add(command_for(one));
        } else {
            batch.add(command_for(one), target_of(stage_, one));
        }
        one.options.apart = apart;
        one.options.confirmed_by = std::max(one.options.confirmed_by, whole.confirmed_by);
        one.options.unconfirmed = one.options.unconfirmed || whole.unconfirmed;
        entered.push_back(&one);
    }
    client_.start(batch, finisher(std::move(entered)));
}

void calls::start_transaction(std::vector<call_record> commands, const call_options& whole, tested_session* in) {
    transaction batch;
    if (whole.within) batch.within(*whole.within);
    if (whole.confirmed_by != 0 || whole.unconfirmed) batch.confirmed_by(whole.confirmed_by);
    if (whole.repeatable) batch.repeatable();
    batch.apart(whole.apart);
    if (whole.exactly_once) batch.exactly_once();
    const bool no_retry = std::ranges::any_of(commands, [](const call_record& r) { return r.options.no_retry; });
    const bool once = whole.exactly_once || std::any_of(commands.begin(), commands.end(),
                                                        [](const call_record& r) { return r.options.exactly_once; });
    std::vector<call_record*> entered;
    for (call_record& r : commands) {
        r.how = in != nullptr ? way::session : way::transaction;
        if (r.batch == 0 && !entered.empty()) r.batch = entered.front()->number;
        call_record& one = enter(std::move(r));
        batch.add(command_for(one));
        one.options.exactly_once = once;
        one.options.no_retry = no_retry;
        one.options.within = whole.within;
        one.options.confirmed_by = whole.confirmed_by;
        one.options.unconfirmed = whole.unconfirmed;
        one.options.repeatable = whole.repeatable;
        one.options.apart = whole.apart;
        one.deadline = deadline_for(one, stage_.settings());
        entered.push_back(&one);
    }
    (in != nullptr ? *in : client_).start(batch, finisher(std::move(entered)));
}

void calls::wait() {
    ended_.wait([this] { return under_way_ == 0; });
}

void calls::wait_for(const call_record& one) {
    waits_for_one_ = true;
    ended_.wait([&one] { return one.done.has_value(); });
    waits_for_one_ = false;
}

}  // namespace valkeyxx::simulation::laws
