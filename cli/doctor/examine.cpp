#include "cli/doctor/examine.hpp"

#include <algorithm>
#include <future>
#include <mutex>
#include <thread>

#include "cli/connection/node_tasks.hpp"
#include "cli/doctor/certificate_probe.hpp"
#include "cli/doctor/port_probe.hpp"
#include "cli/doctor/replies.hpp"
#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr std::chrono::seconds between_looks{1};

// With many clients, CLIENT LIST is itself a slow command.
bool is_client_list_worthwhile(const fields& info) {
    constexpr double many = 2000;
    constexpr double large_buffer = 1 << 20;
    const double clients = info.number("connected_clients");
    if (clients > 10 * many) return false;
    return clients < many || clients > 0.8 * info.number("maxclients") ||
           info.number("client_recent_max_output_buffer") + info.number("client_recent_max_input_buffer") >
               large_buffer;
}

// One that the node does not redirect; empty if there is none.
std::string unused_key_of(const examined_node& node) {
    const std::string start = "valkeyxx:doctor:";
    if (node.id.empty()) return start + "0";
    const listed_node* owner = line_of(node, node.id);
    if (owner != nullptr && owner->role == node_role::replica) owner = line_of(node, owner->primary_id);
    if (owner == nullptr) return "";
    slot_set slots = slots_of(*owner);
    for (const open_slot& open : owner->open_slots) slots.reset(open.slot);
    for (int i = 0; slots.any(); ++i) {
        if (auto key = start + std::to_string(i); slots[key_slot(key)]) return key;
    }
    return "";
}

class examiner {
  public:
    examiner(const config& settings, std::chrono::milliseconds limit)
        : settings_{settings}, limit_{limit}, servers_{settings} {}

    examination run() {
        const auto first = servers_.visit_all(first_questions(), limit_);
        const auto next_look = std::chrono::steady_clock::now() + between_looks;
        const auto ports = std::async(std::launch::async, [&] { return probe_silent(first); }).share();
        std::this_thread::sleep_until(next_look);

        examination exam = look_again(first);
        for (examined_node& node : exam.nodes) {
            node.is_seed = position_in_url(node) < settings_.seeds.size();
            if (node.state == contact::silent) explain_silence(node, ports.get());
        }
        std::ranges::sort(exam.nodes, {}, [this](const examined_node& node) {
            return std::pair{position_in_url(node), node.address};
        });
        ask_further(exam);
        // Last, since their connections would show in the counters.
        for_each_node("probing", exam.nodes.size(), [&](std::size_t i) {
            examined_node& node = exam.nodes[i];
            if (node.state == contact::unreachable) return probe_tls(node);
            if (node.state != contact::answers) return;
            probe_certificate(node);
            probe_writes(node);
            if (!settings_.service.empty()) probe_failover(node, settings_, limit_);
        });
        count_stranded_keys(exam, settings_, limit_);
        return exam;
    }

  private:
    using port_states = std::map<endpoint, port_state>;

    // The answers are read at once and not kept, since some of them grow with the cluster.
    examination look_again(const std::vector<node_visit>& first) {
        examination exam{.kind = settings_.service.empty() ? deployment_kind::single_server : deployment_kind::service};
        list_pool<std::string> ids;
        std::mutex mutex;  // protects exam
        survey_questions questions = second_questions(settings_.service);
        questions.after_visit = [&](node_visit& visit) {
            const auto earlier = std::ranges::find(first, visit.address, &node_visit::address);
            examined_node node = read_visits(earlier == first.end() ? nullptr : &*earlier, visit);
            node.callers = ids.share(node.callers, std::identity{});
            visit.answers = {};
            const std::scoped_lock lock{mutex};
            exam.nodes.push_back(std::move(node));
            if (visit.is_in_cluster && settings_.service.empty()) exam.kind = deployment_kind::cluster;
        };
        servers_.visit_all(questions, limit_);
        return exam;
    }

    [[nodiscard]] std::size_t position_in_url(const examined_node& node) const {
        return static_cast<std::size_t>(std::ranges::find(settings_.seeds, node.address) - settings_.seeds.begin());
    }
    [[nodiscard]] bool is_direct(const endpoint& address) const {
        return !address.is_unix_socket() && !settings_.proxy;
    }
    [[nodiscard]] const tls_options& tls_for(bool sentinel) const {
        return sentinel && settings_.sentinel_tls ? *settings_.sentinel_tls : settings_.tls;
    }

    // These go on during the second look, which shows whether the node is still silent.
    [[nodiscard]] port_states probe_silent(const std::vector<node_visit>& visits) const {
        port_states ports;
        node_tasks probes;
        for (const node_visit& visit : visits) {
            if (state_of(visit) != contact::silent || !is_direct(visit.address)) continue;
            probes.start([this, &visit, &state = ports[visit.address]] {
                state = probe_port(visit.address, tls_for(visit.is_sentinel), limit_);
            });
        }
        probes.finish();
        return ports;
    }

    void explain_silence(examined_node& node, const port_states& ports) const {
        const auto within = " within " + std::to_string(limit_.count()) + " ms";
        node.problem = "no answer" + within;
        const auto port = ports.find(node.address);
        if (port == ports.end()) return;
        const port_state& state = port->second;
        if (state.reaction && *state.reaction < limit_ / 4) {
            node.state = contact::paused;
        } else if (state.reaction) {
            node.problem +=
                ", but it reacts after " + std::to_string(state.reaction->count()) + " ms: it or the network is slow";
        } else if (!state.accepts) {
            node.state = contact::unreachable;
            node.problem = "no connection" + within;
        }
    }

    void ask(const std::vector<examined_node*>& nodes, const question& words,
             void (*read)(const node_answers&, examined_node&)) {
        std::vector<endpoint> addresses(nodes.size());
        std::ranges::transform(nodes, addresses.begin(), &examined_node::address);
        servers_.ask(addresses, {&words, 1}, limit_, [&](std::size_t i, const node_answers& answers) {
            read(answers, *nodes[i]);
            if (!answers.failure || *answers.failure != errc::timed_out || nodes[i]->was_late) return;
            nodes[i]->state = contact::silent;
            nodes[i]->problem = "has stopped answering during the examination";
        });
    }

    void ask_further(examination& exam) {
        std::vector<examined_node*> servers;
        std::vector<examined_node*> with_clients;
        for (examined_node& node : exam.nodes) {
            if (node.state != contact::answers || node.is_sentinel) continue;
            servers.push_back(&node);
            if (is_client_list_worthwhile(node.info)) {
                with_clients.push_back(&node);
            } else {
                node.unanswered["single clients"] = "there are too many to list";
            }
        }
        ask(servers, {"TIME"}, read_time);
        std::erase_if(with_clients, [](const examined_node* node) { return node->state != contact::answers; });
        ask(with_clients, {"CLIENT", "LIST"}, read_clients);
    }

    // A port for TLS accepts the connection, and closes it at the first plain command.
    void probe_tls(examined_node& node) const {
        tls_options tls = tls_for(node.is_sentinel);
        if (tls.enabled || !is_direct(node.address) || node.problem.starts_with("no connection within")) return;
        tls.enabled = true;
        node.expects_tls = probe_port(node.address, tls, limit_).certificate_left.has_value();
        if (node.expects_tls) node.problem = "runs, but expects TLS on this port";
    }

    void probe_certificate(examined_node& node) const {
        const tls_options& tls = tls_for(node.is_sentinel);
        if (!tls.enabled) {
            const char* why =
                can_read_certificates() ? "the URL does not use TLS" : "this program was built without TLS";
            if (node.settings.number("tls-port") > 0) node.unanswered["certificate"] = why;
        } else if (!is_direct(node.address)) {
            node.unanswered["certificate"] = "that needs a direct TCP connection";
        } else {
            node.certificate_left = probe_port(node.address, tls, limit_).certificate_left;
            if (!node.certificate_left) node.unanswered["certificate"] = "it was not sent on a second connection";
        }
    }

    // Only Valkey 8.1 and later report a pause. PFCOUNT of a missing key only reads, but a pause of writes holds it
    // back, while the PING in the same packet is answered.
    void probe_writes(examined_node& node) const {
        if (node.is_sentinel || node.info.has("paused_actions")) return;
        const auto key = unused_key_of(node);
        if (key.empty()) return;
        config own = settings_;
        if (const listed_node* line = line_of(node, node.id); !node.id.empty() && line->role == node_role::replica)
            own.on_connect.push_back({"READONLY"});
        const std::vector<question> questions{{"PING"}, {"PFCOUNT", key}};
        const node_answers answers = node_link{own, node.address}.ask(questions, limit_);
        const auto& count = answers.replies.back();
        if (count) return;
        node.holds_writes = !answers.failure && count.error() == errc::timed_out;
        if (!node.holds_writes) node.unanswered["paused writes"] = count.error().text();
    }

    const config& settings_;
    std::chrono::milliseconds limit_;
    survey servers_;
};

}  // namespace

examination examine(const config& settings, std::chrono::milliseconds limit) {
    return examiner{settings, limit}.run();
}

}  // namespace valkeyxx::cli::doctor
