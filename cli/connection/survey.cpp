#include "cli/connection/survey.hpp"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <set>
#include <unordered_set>
#include <utility>

#include "cli/common/file_limit.hpp"
#include "cli/common/turns.hpp"
#include "cli/connection/first_contact.hpp"
#include "cli/connection/node_tasks.hpp"
#include "cli/connection/survey_merge.hpp"
#include "cli/connection/survey_visit.hpp"

namespace valkeyxx::cli {

// One call of run(): visits each address once, in the order in which servers name them.
class survey::round {
  public:
    round(survey& of, const survey_questions& questions, std::chrono::milliseconds limit)
        : of_{of},
          settings_{of.settings_},
          questions_{questions},
          limit_{limit},
          progress_{questions.step},
          readers_{limit / 4} {}

    survey_result run() {
        visit_everything();
        return merged();
    }

    std::vector<node_visit> visits() {
        visit_everything();
        std::vector<node_visit> all;
        all.reserve(visits_.size());
        for (auto& visit : visits_) all.push_back(std::move(visit.second));
        std::ranges::stable_sort(all, {}, [this](const node_visit& v) { return entry_at(v.address); });
        return all;
    }

  private:
    void visit_everything() {
        for (const endpoint& seed : settings_.seeds) enter({.address = seed, .role = role_of_entries()});
        for (const endpoint& replica : settings_.replicas) enter({.address = replica, .role = node_role::replica});
        enter_known(spare_entries);
        finish_visits();
        if (!has_view()) {
            enter_known(of_.reached_.size());
            finish_visits();
        }
        std::erase_if(of_.links_, [this](const auto& link) { return !visits_.contains(link.first); });
    }

    static constexpr std::size_t spare_entries = 2;  // so that a seed that hangs does not hold up the others
    static constexpr std::size_t most_addresses = 2048;
    // The replies about a cluster grow with its nodes. So the more there are, the fewer are asked for them at once.
    static constexpr std::size_t most_lines_at_once = 20'000;
    static constexpr std::size_t most_waiting_readers = 32;
    static constexpr std::size_t most_kept_links = 128;

    [[nodiscard]] bool uses_sentinel() const { return !settings_.service.empty(); }
    [[nodiscard]] node_role role_of_entries() const {
        return uses_sentinel() ? node_role::sentinel : node_role::primary;
    }
    [[nodiscard]] bool has_view() const {
        return std::ranges::any_of(sources_, [](const node_visit* v) { return !v->view.empty(); });
    }
    [[nodiscard]] std::vector<listed_node>::const_iterator entry_at(const endpoint& address) const {
        return std::ranges::find(entries_, address, &listed_node::address);
    }

    void enter(const listed_node& node) {
        const bool is_server = !settings_.replicas.empty() || of_.kind_ == deployment_kind::single_server;
        const auto as_node = is_server ? visit_as::server : visit_as::entry;
        if (start(node.address, uses_sentinel() ? visit_as::sentinel : as_node)) entries_.push_back(node);
    }

    void enter_known(std::size_t count) {
        const auto enough = entries_.size() + count;
        for (const listed_node& node : of_.reached_) {
            if (entries_.size() < enough && uses_sentinel() == (node.role == node_role::sentinel)) enter(node);
        }
    }

    bool start(const endpoint& address, visit_as what) {
        if (address.host.empty() || found_.size() == most_addresses || !found_.insert(address).second) return false;
        waiting_.emplace_back(address, what);
        return true;
    }

    // Half of the descriptors stay free, for callers that open a second link to each node.
    std::shared_ptr<node_link> link_for(const endpoint& address, visit_as what) {
        auto link = of_.link_to(address, what == visit_as::sentinel);
        if (found_.size() <= std::min(most_kept_links, most_open_nodes() / 2)) {
            of_.links_[address] = link;
        } else {
            of_.links_.clear();
        }
        return link;
    }

    void begin_visit(const endpoint& address, visit_as what) {
        readers_.wait_for_queue_below(most_waiting_readers);
        tasks_.start([this, what, link = link_for(address, what), most = most_lines_at_once / found_.size()] {
            std::packaged_task<node_visit()> task{[&] { return visit_at(*link, what, most); }};
            task();
            const std::scoped_lock lock{mutex_};
            ended_.push_back(task.get_future());
            has_ended_.notify_one();
        });
    }

    // Runs on the thread of the visit.
    node_visit visit_at(node_link& link, visit_as what, std::size_t most_readers) {
        turns::turn reading;
        node_visit visit =
            visit_node(link, what, settings_, questions_, limit_, [&] { reading = readers_.take(most_readers); });
        // The order of an entry's view decides between equal claims.
        if (what == visit_as::member && visit.is_in_cluster) visit.view = lines_.share(visit.view, &listed_node::id);
        if (questions_.after_visit) questions_.after_visit(visit);
        return visit;
    }

    void finish_visits() {
        while (visits_.size() < found_.size()) {
            progress_.show(visits_.size(), found_.size());
            std::unique_lock lock{mutex_};
            if (ended_.empty() && !waiting_.empty()) {
                lock.unlock();
                begin_visit(waiting_.front().first, waiting_.front().second);
                waiting_.pop_front();
                continue;
            }
            has_ended_.wait(lock, [this] { return !ended_.empty(); });
            node_visit visit = ended_.front().get();
            ended_.pop_front();
            lock.unlock();
            const endpoint address = visit.address;
            follow(visits_.emplace(address, std::move(visit)).first->second);
        }
    }

    // A wrong address may lead to another deployment, whose nodes must not be asked.
    [[nodiscard]] bool belongs(const node_visit& visit) const {
        if (visit.failure) return false;
        if (uses_sentinel()) return !visit.view.empty() && visit.is_sentinel;
        const auto entry = entry_at(visit.address);
        if (entry != entries_.end()) return entry->id.empty() || entry->id == visit.id;
        return ids_.empty() || (visit.is_in_cluster && ids_.contains(visit.id));
    }

    void follow(const node_visit& visit) {
        const bool is_entry = entry_at(visit.address) != entries_.end();
        if (!belongs(visit)) return;
        sources_.push_back(&visit);
        for (const listed_node& node : visit.view) {
            if (node.has_flag("handshake")) continue;
            if (visit.is_in_cluster) {
                if (ids_.insert(node.id).second || is_entry) start(node.address, visit_as::member);
            } else if (node.role == node_role::sentinel) {
                start(node.address, visit_as::sentinel);
            } else if (uses_sentinel() || questions_.follows_replication) {
                start(node.address, visit_as::server);
            }
        }
    }

    survey_result merged() {
        if (sources_.empty()) throw exception{failure_of_seeds()};
        std::ranges::stable_sort(sources_, {}, [this](const node_visit* v) { return entry_at(v->address); });
        if (uses_sentinel()) return {.kind = deployment_kind::service, .nodes = merge_servers(visits_, of_sentinels())};
        if (std::ranges::none_of(sources_, &node_visit::is_in_cluster)) {
            if (settings_.cluster || settings_.seeds.size() > 1) {
                throw exception{error{errc::not_a_cluster, sources_.front()->address.text() +
                                                               " does not run in cluster mode: name only this server"}};
            }
            return {.kind = deployment_kind::single_server, .nodes = merge_servers(visits_, of_replication())};
        }
        std::erase_if(sources_, [](const node_visit* v) { return !v->is_in_cluster; });
        if (const node_visit& first = *sources_.front(); !has_view() && first.view_refused) {
            if (const auto why = cluster_refusal(first.address, *first.view_refused)) throw exception{*why};
        }
        return {.kind = deployment_kind::cluster, .nodes = merge_cluster(visits_, sources_)};
    }

    // The sentinel that knows the latest failover names the primary.
    std::vector<listed_node> of_sentinels() {
        std::ranges::stable_sort(sources_, std::greater{}, [](const node_visit* v) { return v->view.front().epoch; });
        std::vector<listed_node> all;
        for (const node_visit* source : sources_) {
            for (listed_node node : source->view) {
                if (node.role == node_role::primary && !all.empty()) node.role = node_role::replica;
                all.push_back(std::move(node));
            }
        }
        all.insert(all.end(), entries_.begin(), entries_.end());
        return all;
    }

    [[nodiscard]] std::vector<listed_node> of_replication() const {
        auto all = entries_;
        if (questions_.follows_replication) {
            for (const node_visit* source : sources_) all.insert(all.end(), source->view.begin(), source->view.end());
        }
        for (listed_node& node : all) {
            const auto visit = visits_.find(node.address);
            if (visit == visits_.end() || !visit->second.info) continue;
            const auto role = info_field(visit->second.info->text(), "role");
            if (!role.empty()) node.role = role == "master" ? node_role::primary : node_role::replica;
        }
        return all;
    }

    [[nodiscard]] error failure_of_seeds() const {
        error::parts all{.code = errc::cannot_connect};
        for (const endpoint& seed : settings_.seeds) {
            const node_visit& visit = visits_.at(seed);
            const auto& why = visit.failure ? visit.failure : visit.view_refused;
            if (!why) continue;
            all.code = why->which();
            all.server_code = why->server_code();
            all.text += (all.text.empty() ? "" : "; ") + seed.text() + ": " + why->text();
        }
        if (uses_sentinel()) all.text = "no sentinel reported the service " + settings_.service + " (" + all.text + ")";
        return error{std::move(all)};
    }

    survey& of_;
    const config& settings_;
    const survey_questions& questions_;
    std::chrono::milliseconds limit_;
    std::vector<listed_node> entries_;
    node_visits visits_;
    std::vector<const node_visit*> sources_;  // the visits whose views count
    std::unordered_set<std::string> ids_;     // in these views
    std::set<endpoint> found_;
    std::deque<std::pair<endpoint, visit_as>> waiting_;  // found, but not begun
    node_progress progress_;
    list_pool<listed_node> lines_;
    turns readers_;  // of visits that have come to the large replies

    std::mutex mutex_;  // protects ended_
    std::condition_variable has_ended_;
    std::deque<std::future<node_visit>> ended_;
    node_tasks tasks_;  // last: its destructor waits for the threads
};

survey::survey(config settings) : settings_{std::move(settings)} {
    settings_.database = 0;
    raise_file_limit();  // each link has several descriptors
}

survey_result survey::run(const survey_questions& questions, std::chrono::milliseconds limit) {
    auto found = round{*this, questions, limit}.run();
    reached_.clear();
    for (const surveyed_node& node : found.nodes) {
        if (!node.visit) continue;
        reached_.push_back({.id = node.visit->id, .address = node.visit->address, .role = node.listed.role});
        if (node.visit->info) kind_ = found.kind;
    }
    return found;
}

std::vector<node_visit> survey::visit_all(const survey_questions& questions, std::chrono::milliseconds limit) {
    return round{*this, questions, limit}.visits();
}

void survey::ask(std::span<const endpoint> addresses, std::span<const question> questions,
                 std::chrono::milliseconds limit, const std::function<void(std::size_t, const node_answers&)>& read) {
    for_each_node("asking", addresses.size(),
                  [&](std::size_t i) { read(i, link_to(addresses[i], false)->ask(questions, limit)); });
}

std::shared_ptr<node_link> survey::link_to(const endpoint& address, bool is_sentinel) const {
    if (const auto kept = links_.find(address); kept != links_.end()) return kept->second;
    return std::make_shared<node_link>(is_sentinel ? with_sentinel_access(settings_) : settings_, address);
}

}  // namespace valkeyxx::cli
