#include "topology/node_facts.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "resp/field.hpp"

namespace valkeyxx::topology {
namespace {

// Finds the piece of the text that consists of the name, `sign` and a value, and returns the value. Pieces are
// separated by `end`.
std::optional<std::string_view> value_of(std::string_view text, std::string_view name, char sign, char end) noexcept {
    while (!text.empty()) {
        const auto size = std::min(text.find(end), text.size());
        const auto piece = text.substr(0, size);
        text.remove_prefix(std::min(size + 1, text.size()));
        if (piece.size() > name.size() && piece.starts_with(name) && piece[name.size()] == sign) {
            return piece.substr(name.size() + 1);
        }
    }
    return std::nullopt;
}

// The value in a line "name:value\r\n".
std::optional<std::string_view> field(std::string_view text, std::string_view name) noexcept {
    auto value = value_of(text, name, ':', '\n');
    if (value && value->ends_with('\r')) value->remove_suffix(1);
    return value;
}

// The value in a word "name=value".
std::optional<std::string_view> word(std::string_view line, std::string_view name) noexcept {
    return value_of(line, name, '=', ' ');
}

std::optional<std::int64_t> number_in(std::optional<std::string_view> text) noexcept {
    if (!text) return std::nullopt;
    std::int64_t offset = 0;
    const auto [end, failure] = std::from_chars(text->data(), text->data() + text->size(), offset);
    const bool is_valid = failure == std::errc{} && end == text->data() + text->size() && offset >= 0;
    return is_valid ? std::optional{offset} : std::nullopt;
}

std::optional<std::int64_t> offset_at(reply_view reply, std::size_t index) noexcept {
    const auto offset = index < reply.size() ? reply[index].as_integer().value_or(-1) : -1;
    return offset >= 0 ? std::optional{offset} : std::nullopt;
}

}  // namespace

std::optional<cluster_facts> read_cluster_info(reply_view reply) {
    if (!reply.is_string()) return std::nullopt;
    const auto state = field(reply.text(), "cluster_state");
    const auto epoch = field(reply.text(), "cluster_current_epoch");
    if (!state || !epoch) return std::nullopt;
    cluster_facts facts{.ok = *state == "ok"};
    const auto [end, failure] = std::from_chars(epoch->data(), epoch->data() + epoch->size(), facts.epoch);
    if (failure != std::errc{} || end != epoch->data() + epoch->size()) return std::nullopt;
    const bool suspects = number_in(field(reply.text(), "cluster_slots_pfail")).value_or(0) != 0;
    facts.has_left = number_in(field(reply.text(), "cluster_slots_assigned")) == 0;
    facts.known_nodes = static_cast<std::size_t>(
        std::max<std::int64_t>(0, number_in(field(reply.text(), "cluster_known_nodes")).value_or(0)));
    facts.is_cut_off = facts.has_left || (!facts.ok && suspects);
    return facts;
}

std::optional<role_facts> read_role(reply_view reply) {
    if (!reply.is_aggregate() || reply.empty()) return std::nullopt;
    const auto name = reply[0].text();
    if (name == "master" || name == "primary")
        return role_facts{.primary = true, .linked = true, .offset = offset_at(reply, 1)};
    if (!resp::is_replica_role(name) || reply.size() < 4) return std::nullopt;
    return role_facts{
        .primary = false,
        .linked = reply[3].text() == "connected",
        .offset = offset_at(reply, 4),
        .follows = {std::string{reply[1].text()}, static_cast<std::uint16_t>(reply[2].as_integer().value_or(0))}};
}

bool says_replica(reply_view reply) noexcept {
    if (!reply.is_aggregate() || reply.empty()) return false;
    const auto role = (reply.kind() == value_kind::map ? resp::field(reply, "role") : reply[0]).text();
    return resp::is_replica_role(role);
}

int replica_offsets::count_from(std::int64_t offset) const noexcept {
    return static_cast<int>(
        std::ranges::count_if(acknowledged, [offset](std::int64_t each) { return each >= offset; }));
}

std::optional<replica_offsets> read_replica_offsets(reply_view reply) {
    const auto role = read_replication_info(reply);
    if (!role || !role->primary || !role->offset) return std::nullopt;
    const std::string_view info = reply.text();
    replica_offsets facts{.history = field(info, "repl_backlog_active") == "0" ? "" : role->history,
                          .produced = *role->offset};
    while (const auto line = field(info, "slave" + std::to_string(facts.acknowledged.size()))) {
        const bool is_online = value_of(*line, "state", '=', ',') == "online";
        if (is_online && !value_of(*line, "offset", '=', ',')) return std::nullopt;
        facts.online += is_online ? 1 : 0;
        facts.acknowledged.push_back(is_online ? number_in(value_of(*line, "offset", '=', ',')).value_or(0) : 0);
    }
    std::erase(facts.acknowledged, 0);  // also that of a replica which is still loading the data
    return facts;
}

std::optional<role_facts> read_replication_info(reply_view reply) {
    if (!reply.is_string()) return std::nullopt;
    const std::string_view info = reply.text();
    const auto name = field(info, "role");
    role_facts facts{.history = std::string{field(info, "master_replid").value_or(std::string_view{})}};
    if (name == "master" || name == "primary") {
        facts.primary = facts.linked = true;
        facts.offset = number_in(field(info, "master_repl_offset"));
        return facts;
    }
    const auto link = field(info, "master_link_status");
    if (!resp::is_replica_role(name.value_or("")) || !link) return std::nullopt;
    facts.linked = *link == "up";
    facts.follows = {std::string{field(info, "master_host").value_or("")},
                     static_cast<std::uint16_t>(number_in(field(info, "master_port")).value_or(0))};
    // Not master_repl_offset, which a replica keeps when it has discarded its data. This one is 0 or 1 then.
    const auto applied = number_in(field(info, "slave_repl_offset"));
    const bool is_syncing = field(info, "master_sync_in_progress").value_or("0") != "0";
    if (!is_syncing && (facts.linked || applied > 1)) facts.offset = applied;
    return facts;
}

client_list::client_list(reply_view reply) {
    if (!reply.is_string()) return;
    for (std::string_view text = reply.text(); !text.empty();) {
        const auto size = std::min(text.find_first_of("\r\n"), text.size());
        const auto line = text.substr(0, size);
        text.remove_prefix(std::min(size + 1, text.size()));
        if (line.empty()) continue;
        const auto id = number_in(word(line, "id"));
        if (!id) return;
        lines_.try_emplace(*id, line);
    }
    is_whole_ = true;
}

std::optional<std::string_view> client_list::line_of(std::int64_t id) const noexcept {
    if (const auto found = lines_.find(id); found != lines_.end()) return found->second;
    return is_whole_ ? std::optional{std::string_view{}} : std::nullopt;
}

std::optional<client_work> read_client_work(const client_list& list, std::int64_t id,
                                            std::chrono::seconds connected_for) {
    const auto line = list.line_of(id);
    if (!line) return std::nullopt;
    const std::string_view text = *line;
    if (text.empty()) return client_work{};
    const auto flags = word(text, "flags");
    const auto age = word(text, "age");
    if (!flags || !age) return std::nullopt;
    client_work left{.waits = flags->find('b') != std::string_view::npos};
    for (const std::string_view name : {"qbuf", "argv-mem", "obl", "oll"}) {
        const auto amount = number_in(word(text, name));
        if (!amount) return std::nullopt;
        left.bytes += static_cast<std::uint64_t>(*amount);
    }
    // Both sides count whole seconds, and the server starts counting before the connection is ready. Its clock may run
    // slower than ours.
    const bool is_younger = number_in(age).value_or(0) < connected_for.count() - 1 - connected_for.count() / 100;
    return is_younger ? client_work{} : left;
}

// A server that replies to the check has processed all complete commands.
outlook outlook_of(const client_work& now, const std::optional<client_work>& before) noexcept {
    if (now == client_work{}) return outlook::nothing;
    return now.waits || now != before ? outlook::replies : outlook::unclear;
}

listing find_client(const client_list& list, std::string_view run_id, const client_identity& client) noexcept {
    const bool knows_server = !run_id.empty() && !client.run_id.empty();
    if (knows_server && run_id != client.run_id) return listing::absent;
    const auto line = list.line_of(client.id);
    if (!line) return listing::doubtful;
    if (line->empty()) return listing::absent;
    const bool has_address = !client.address.empty() && word(*line, "addr") == client.address;
    return knows_server || has_address ? listing::present : listing::doubtful;
}

server_facts read_server_info(std::string_view info) noexcept {
    server_facts facts{.process = field(info, "run_id").value_or(std::string_view{})};
    if (facts.process.empty()) facts.process = field(info, "process_id").value_or(std::string_view{});  // Kvrocks
    const auto version = field(info, "valkey_version");
    facts.valkey = version.has_value();
    const auto text = version ? *version : field(info, "redis_version").value_or(std::string_view{});
    // If the version cannot be read, the numbers stay 0.
    const auto dot = std::min(text.find('.'), text.size());
    std::from_chars(text.data(), text.data() + dot, facts.major);
    if (dot < text.size()) std::from_chars(text.data() + dot + 1, text.data() + text.size(), facts.minor);
    return facts;
}

std::string_view read_zone(std::string_view info) noexcept {
    return field(info, "availability_zone").value_or(std::string_view{});
}

std::string_view read_eviction_policy(std::string_view info) noexcept {
    const auto policy = field(info, "maxmemory_policy");
    const bool limited = field(info, "maxmemory").value_or("0") != "0";
    return limited && policy && *policy != "noeviction" ? *policy : std::string_view{};
}

}  // namespace valkeyxx::topology
