#include "servers/cluster_words.hpp"

#include <algorithm>

#include "network/announced.hpp"
#include "servers/blocking.hpp"
#include "servers/replies.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::words {
namespace {

struct range {
    std::uint16_t first;
    std::uint16_t last;
    int owner;
};

std::vector<range> ranges(const world& w, const view& sees) {
    std::vector<range> all;
    const auto& chunks = w.keys.chunks();
    for (std::size_t i = 0; i < chunks.size(); ++i) {
        const int owner = sees.owners()[i];
        if (owner == nobody) continue;
        if (!all.empty() && all.back().owner == owner && all.back().last + 1 == chunks[i].first) {
            all.back().last = chunks[i].last;
        } else {
            all.push_back({chunks[i].first, chunks[i].last, owner});
        }
    }
    return all;
}

endpoint endpoint_of(const world& w, const std::string& host, std::uint16_t port) {
    const endpoint at{.host = host, .port = port};
    return w.settings.remapped ? announced(at) : at;
}

endpoint ip_of(const world& w, const node& n, int target) {
    const place at = n.sees.of(target).at;
    return endpoint_of(w, at.host(), at.port);
}

// As the node tells clients of it.
endpoint preferred(const world& w, const node& n, int target) {
    const place at = n.sees.of(target).at;
    return w.settings.host_names ? endpoint_of(w, w.nodes.at(target).name(), at.port) : ip_of(w, n, target);
}

endpoint followed_by(const world& w, const node& replica) {
    if (scheduler::now() < replica.stream.lent_until) return {.host = "10.240.0.1", .port = 6379};
    return preferred(w, replica, replica.primary);
}

void describe(const world& w, const node& n, int target, std::string& out) {
    reply::array(out, 4);
    const endpoint at = preferred(w, n, target);
    reply::bulk(out, at.host);
    reply::integer(out, at.port);
    reply::bulk(out, w.nodes.at(target).id());
    reply::array(out, w.settings.host_names ? 2 : 0);
    if (!w.settings.host_names) return;
    reply::bulk(out, "ip");
    reply::bulk(out, ip_of(w, n, target).host);
}

// Replicas by the primary they follow, without those that have failed.
std::vector<std::vector<int>> followers(const view& sees) {
    std::vector<std::vector<int>> all(sees.peers().size());
    for (std::size_t i = 0; i < sees.peers().size(); ++i) {
        const peer& p = sees.peers()[i];
        if (p.primary != nobody && !p.failed) all[static_cast<std::size_t>(p.primary)].push_back(static_cast<int>(i));
    }
    return all;
}

void slots(const world& w, node& n, std::string& out) {
    if (n.slots_revision != n.sees.revision()) {
        n.slots_revision = n.sees.revision();
        n.slots_text.clear();
        const auto all = ranges(w, n.sees);
        const auto replicas = followers(n.sees);
        reply::array(n.slots_text, all.size());
        for (const range& r : all) {
            const auto& its = replicas[static_cast<std::size_t>(r.owner)];
            reply::array(n.slots_text, 3 + its.size());
            reply::integer(n.slots_text, r.first);
            reply::integer(n.slots_text, r.last);
            describe(w, n, r.owner, n.slots_text);
            for (const int replica : its) describe(w, n, replica, n.slots_text);
        }
    }
    out += n.slots_text;
}

std::string info(const world& w, const node& n) {
    std::size_t assigned = 0;
    std::size_t failed = 0;
    std::size_t suspected = 0;
    std::vector<bool> owns(n.sees.peers().size());
    for (const range& r : ranges(w, n.sees)) {
        const std::size_t size = r.last - r.first + 1U;
        assigned += size;
        if (n.sees.of(r.owner).failed) {
            failed += size;
        } else if (n.isolated && r.owner != n.index()) {
            suspected += size;
        }
        owns[static_cast<std::size_t>(r.owner)] = true;
    }
    const auto primary = n.is_primary() ? n.epoch : n.sees.of(n.primary).epoch;
    std::string text = std::string{"cluster_state:"} + (n.cluster_down() ? "fail" : "ok");
    const auto add = [&text](const char* name, std::uint64_t value) {
        text.append("\r\n").append(name).append(":").append(std::to_string(value));
    };
    add("cluster_slots_assigned", assigned);
    add("cluster_slots_ok", assigned - failed - suspected);
    add("cluster_slots_pfail", suspected);
    add("cluster_slots_fail", failed);
    add("cluster_known_nodes", n.sees.peers().size());
    add("cluster_size", static_cast<std::size_t>(std::count(owns.begin(), owns.end(), true)));
    add("cluster_current_epoch", n.sees.epoch());
    add("cluster_my_epoch", primary);
    return text + "\r\n";
}

std::string migrations(const world& w, const node& n) {
    std::string text;
    for (const auto& [moving, target] : n.migrating) {
        const chunk& slots = w.keys.chunks()[moving];
        for (std::size_t slot = slots.first; slot <= slots.last; ++slot)
            text += " [" + std::to_string(slot) + "->-" + w.nodes.at(target).id() + "]";
    }
    return text;
}

std::string nodes(const world& w, const node& n) {
    if (n.reset) {
        return n.id() + " " + ip_of(w, n, n.index()).text() + "@16379 myself,master - 0 0 " + std::to_string(n.epoch) +
               " connected\n";
    }
    const auto all = ranges(w, n.sees);
    std::string text;
    for (std::size_t i = 0; i < n.sees.peers().size(); ++i) {
        const auto index = static_cast<int>(i);
        const peer& p = n.sees.of(index);
        text += w.nodes.at(index).id() + " " + ip_of(w, n, index).text() + "@16379";
        if (w.settings.host_names) text += "," + preferred(w, n, index).host;
        text += index == n.index() ? " myself," : " ";
        text += p.primary == nobody ? "master" : "slave";
        if (p.failed) text += ",fail";
        text += " " + (p.primary == nobody ? std::string{"-"} : w.nodes.at(p.primary).id());
        text += " 0 0 " + std::to_string(p.epoch) + (p.failed ? " disconnected" : " connected");
        for (const range& r : all) {
            if (r.owner != index) continue;
            text += " " + std::to_string(r.first);
            if (r.last != r.first) text += "-" + std::to_string(r.last);
        }
        if (index == n.index() && n.lists_migrations) text += migrations(w, n);
        text += "\n";
    }
    return text;
}

bool synchronizes(const node& n) {
    return n.stream.synchronized_at != time_point{} || (n.linked && n.loading());
}

std::string replication_id(std::uint64_t id) {
    std::string digits(40, '0');
    for (std::size_t i = 0; i < digits.size(); ++i) digits[i] = "0123456789abcdef"[(id >> (i % 16 * 4)) & 15U];
    return digits;
}

std::string replication_section(world& w, const node& n) {
    std::string text = "# Replication\r\n";
    const auto add = [&text](const char* name, const std::string& value) {
        text.append(name).append(":").append(value).append("\r\n");
    };
    const std::string offset = std::to_string(n.stream.now.offset);
    add("role", n.acts_as_primary() ? "master" : "slave");
    if (!n.acts_as_primary()) {
        const endpoint primary = followed_by(w, n);
        add("master_host", primary.host);
        add("master_port", std::to_string(primary.port));
        add("master_link_status", n.linked && !n.loading() ? "up" : "down");
        add("master_sync_in_progress", synchronizes(n) ? "1" : "0");
        // What it has received and not applied proves nothing.
        const bool receives = n.linked && n.stream.now.id == w.nodes.at(n.primary).stream.now.id;
        add("slave_read_repl_offset", receives ? std::to_string(w.nodes.at(n.primary).stream.now.offset) : offset);
        add("slave_repl_offset", offset);
    }
    if (n.acts_as_primary()) {
        std::size_t index = 0;
        // A real stream has the primary's PINGs, so a replica that follows it is never at 0.
        for (const std::int64_t each : blocking::acknowledged_offsets(w, n)) {
            add(("slave" + std::to_string(index++)).c_str(),
                "state=online,offset=" + std::to_string(std::max<std::int64_t>(each, 1)));
        }
    }
    add("master_replid", replication_id(n.stream.now.id));
    add("master_replid2", replication_id(n.is_primary() ? n.stream.promoted_at.id : 0));
    add("master_repl_offset", offset);
    return text;
}

}  // namespace

std::string address_of(const world& w, const node& n, int target) {
    return preferred(w, n, target).text();
}

void role(const world& w, const node& n, std::string& out) {
    if (n.acts_as_primary()) {
        reply::array(out, 3);
        reply::bulk(out, "master");
        reply::integer(out, n.stream.now.offset);
        const auto its = n.reset ? std::vector<int>{} : followers(n.sees)[static_cast<std::size_t>(n.index())];
        reply::array(out, its.size());
        for (const int replica : its) {
            reply::array(out, 3);
            const endpoint at = preferred(w, n, replica);
            reply::bulk(out, at.host);
            reply::bulk(out, std::to_string(at.port));
            reply::bulk(out, std::to_string(w.nodes.at(replica).stream.now.offset));
        }
        return;
    }
    reply::array(out, 5);
    reply::bulk(out, "slave");
    const endpoint primary = followed_by(w, n);
    reply::bulk(out, primary.host);
    reply::integer(out, primary.port);
    reply::bulk(out, n.loading() || synchronizes(n) ? "sync" : n.linked ? "connected" : "connect");
    reply::integer(out, n.stream.now.offset);
}

void information(world& w, const node& n, int protocol, std::string& out) {
    std::string text = std::string{"# Server\r\nvalkey_version:8.0.1\r\nserver_mode:"} +
                       (w.settings.single ? "standalone" : "cluster") + "\r\nrun_id:" + n.run_id() +
                       "\r\navailability_zone:" + n.zone() + "\r\n\r\n" + replication_section(w, n);
    text += std::string{"loading:"} + (n.loading() ? "1" : "0") +
            "\r\n\r\n# Cluster\r\ncluster_enabled:" + (w.settings.single ? "0" : "1") + "\r\n";
    reply::verbatim(out, text, protocol);
}

void replication_information(world& w, const node& n, int protocol, std::string& out) {
    reply::verbatim(out, replication_section(w, n), protocol);
}

bool cluster(world& w, node& n, const server_session& s, std::string_view word, std::string& out) {
    if (word == "SLOTS" && n.reset) {
        reply::array(out, 0);
    } else if (word == "INFO" && n.reset) {
        reply::verbatim(
            out,
            "cluster_state:fail\r\ncluster_slots_assigned:0\r\ncluster_slots_ok:0\r\ncluster_slots_pfail:0\r\n"
            "cluster_slots_fail:0\r\ncluster_known_nodes:1\r\ncluster_size:0\r\ncluster_current_epoch:" +
                std::to_string(n.sees.epoch()) + "\r\ncluster_my_epoch:" + std::to_string(n.epoch) + "\r\n",
            s.protocol);
    } else if (word == "SLOTS") {
        slots(w, n, out);
    } else if (word == "INFO") {
        reply::verbatim(out, info(w, n), s.protocol);
    } else if (word == "NODES") {
        reply::verbatim(out, nodes(w, n), s.protocol);
    } else if (word == "MYID") {
        reply::bulk(out, n.id());
    } else {
        return false;
    }
    return true;
}

}  // namespace valkeyxx::simulation::words
