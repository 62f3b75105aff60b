// The configuration of a client. Only `seeds` has to be set.
//
//   vk::config c{.seeds = {{"10.0.0.1", 6379}, {"10.0.0.2", 6379}}};
//   c.command_timeout = 2s;
//   vk::cluster cluster{c};
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/cache.hpp>
#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/proxy.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/retry_on.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/tls.hpp>

namespace valkeyxx {

class credential_source;
class observer;
class sentinel_link;

/// Whether the client repeats a command whose reply was lost.
enum class repeat_policy : std::uint8_t {
    /// the client repeats only reads, and writes with `repeatable()` or `exactly_once()` (see docs/errors.md). Other
    /// writes fail with `connection_lost`, and `may_have_run()` is true.
    at_most_once,
    /// the client repeats writes too, so a counter may count twice, and a SET may undo the write of another client. In
    /// a session, it repeats only the first command.
    at_least_once,
    /// the client repeats it until it has a reply, and the server runs it only once, unless it has `repeatable()`. A
    /// write whose record the server refuses fails, and has not run. Writes that can never have a record, such as
    /// those that block, run at most once. See docs/durable-writes.md.
    exactly_once,
};

/// How the pauses between the attempts of a command grow, from `config::retry_delay` to `config::max_retry_delay`.
enum class retry_pauses : std::uint8_t {
    spread,        ///< random, up to three times the last pause: clients that fail together do not return together
    full_jitter,   ///< random, up to a limit that doubles each time
    equal_jitter,  ///< as `full_jitter`, but at least half of the limit
    doubling,      ///< twice the last pause
};

/// What happens to a command that exceeds the limits on unfinished commands.
enum class full_policy : std::uint8_t {
    fail,  ///< the command fails at once with `queue_full`
    wait,  ///< the command waits until there is room, in the order of the calls and until its deadline
};

/// What happens to a command whose shard is known to be down.
enum class down_policy : std::uint8_t {
    /// the command waits until the shard is back or has another primary, or until its deadline. In a synchronous
    /// client, only one thread does so once the outage is longer than the timeout
    wait,
    fail,  ///< the command fails at once and has not run, unless the client sends it to find out if the shard is back
};

/// Which nodes answer commands that only read. Writes always go to the primary.
///
/// Replicas lag behind their primary, so a read from a replica may miss recent writes: see `config::max_staleness` and
/// `config::read_own_writes`. Nodes that are slow, down, loading or disconnected from their primary are not used until
/// they have recovered, nor is a replica that is far behind another one. If no node that the policy allows is
/// available, the primary answers. If the primary is down too, a replica that is disconnected from it answers. See
/// docs/replicas.md.
enum class read_from : std::uint8_t {
    primary,         ///< the primary only: reads see earlier writes
    prefer_replica,  ///< the replicas in turn; the primary if no replica is available
    round_robin,     ///< the replicas and the primary in turn
    random,          ///< a random node, primary or replica
    lowest_latency,  ///< the node with the lowest latency
    same_zone,       ///< a replica in `availability_zone`, else the primary if it is there, else the replicas in turn
};

/// Where a client connects, and how it handles failures. An aggregate that each client copies; clients made from copies
/// share the objects that it points to: observer, credential sources, sentinel link.
struct config {
    /// The addresses to which the client connects first; at least one is required. For a cluster, name some of its
    /// nodes: it is enough if one answers. For a single server, name that server or its Unix socket:
    /// `{{"/run/valkey.sock"}}`. With `service`, name sentinels with their port: `{{"10.0.0.1", 26379}}`. An address
    /// without a port has 6379.
    /// URL: valkey://host:port,host:port
    std::vector<endpoint> seeds = {};

    /// The service whose primary the sentinels in `seeds` report. Empty: `seeds` are the Valkey servers themselves.
    /// URL: valkey+sentinel://sentinel,sentinel/service
    std::string service = {};
    /// The ACL user at the sentinels, which have their own users and passwords. Empty: the default user.
    /// URL: sentinel_username
    std::string sentinel_username = {};
    /// The password at the sentinels. Empty: no authentication. Does not appear in errors, logs or metrics.
    /// URL: sentinel_password
    std::string sentinel_password = {};
    /// Supplies user and password for the sentinels, instead of `sentinel_username` and `sentinel_password`.
    std::shared_ptr<credential_source> sentinel_credentials = {};
    /// Limit for establishing a connection to a sentinel. 0: as `connect_timeout`.
    /// URL: sentinel_connect_timeout
    time_span sentinel_connect_timeout = {};
    /// Limit for a command at a sentinel. With 0, the commands of a `sentinel` client have `command_timeout`, and the
    /// client's own queries for the primary and replicas have 1 s or `connect_timeout`, whichever is less.
    /// URL: sentinel_command_timeout
    time_span sentinel_command_timeout = {};
    /// The client ignores a sentinel that knows fewer other sentinels than this: it may be cut off from them.
    /// URL: min_other_sentinels
    std::int64_t min_other_sentinels = 0;
    /// Subscribe to the events of the sentinels, to follow a failover at once. If this is off, or the protocol is
    /// RESP2, the client asks the sentinels once a second instead.
    /// URL: sentinel_events=yes|no
    bool sentinel_events = true;
    /// Connections to the sentinels that several clients share. The options for reaching sentinels are then only needed
    /// in the configuration of the link. None: the client has connections of its own. See sentinel_link.hpp.
    std::shared_ptr<sentinel_link> shared_sentinels = {};

    /// The ACL user. Empty: the default user.
    /// URL: valkey://user:password@...
    std::string username = {};
    /// The password. Empty: no authentication. Does not appear in errors, logs or metrics.
    /// URL: valkey://user:password@...
    std::string password = {};
    /// Supplies user and password for each new connection, and again when they have changed, instead of `username` and
    /// `password`. See credentials.hpp.
    std::shared_ptr<credential_source> credentials = {};
    /// Encryption and trusted certificates.
    /// URL: valkeys://, and the options that start with `tls_`
    tls_options tls = {};
    /// The TLS options for connections to sentinels. None: as `tls`.
    /// URL: sentinel_tls=no (without TLS)
    std::optional<tls_options> sentinel_tls = {};
    /// The proxy through which the client connects to all servers and sentinels: `"socks5://host:port"` or
    /// `"http://host:port"`, with `user:password@` before the host if the proxy requires that. The proxy looks up host
    /// names. See docs/services.md#socks5-and-http-proxies.
    /// URL: proxy
    proxy_server proxy = {};

    /// The number of the database. A cluster has only database 0, unless it runs Valkey 9 or newer and
    /// `cluster-databases` allows more. If the server has no database of this number, all commands fail with its error
    /// for SELECT.
    /// URL: valkey://host:port/2
    int database = 0;
    /// The name of the connections in CLIENT LIST. Blanks, and bytes that are not printable ASCII, become `_`.
    /// Empty: no name.
    /// URL: client_name
    std::string client_name = {};
    /// The name and version of a framework through which the program uses this library: `orm_v2` makes CLIENT LIST show
    /// `lib-name=valkeyxx(orm_v2)`. Separate several names by semicolons, and use only printable ASCII characters
    /// without blanks. Empty: `lib-name=valkeyxx`.
    /// URL: framework
    std::string framework = {};
    /// Commands that each new connection to a server runs after its handshake, each as a list of words: `{{"CLIENT",
    /// "IMPORT-SOURCE", "on"}}`. Connections to sentinels do not run them. If the server rejects one of them, the
    /// connection attempt fails. The client refuses commands for what it sets up itself, such as AUTH, SELECT and
    /// HELLO. In a URL, blanks separate words and semicolons separate commands.
    /// URL: on_connect=READONLY;CLIENT%20NO-TOUCH%20on
    std::vector<std::vector<std::string>> on_connect = {};
    /// Exclude the connections from client eviction (`CLIENT NO-EVICT on`): the server does not close them to free
    /// memory. Has no effect if the server does not know the command or the user may not run it.
    /// URL: no_evict=yes|no
    bool no_evict = false;
    /// Commands do not change the LRU and LFU data of keys (`CLIENT NO-TOUCH on`, since Valkey 7.2), so that a job that
    /// reads all keys does not affect which keys the server evicts. Has no effect if the server does not know the
    /// command or the user may not run it.
    /// URL: no_touch=yes|no
    bool no_touch = false;
    /// 3: RESP3, or RESP2 if the server does not support it. 2: RESP2.
    /// URL: protocol
    int protocol = 3;

    /// While many threads keep a synchronous client at full load, a thread of the client does the I/O for all of them.
    /// Otherwise the calling threads do it.
    /// URL: io_thread=yes|no
    bool io_thread = true;
    /// While a node is busy, commands that callbacks start may wait briefly, so that more of them share one write to
    /// the socket. That saves CPU time. They keep their order and their deadlines.
    /// URL: delay_writes=yes|no
    bool delay_writes = true;

    /// Limit for establishing a connection: name resolution, TCP, TLS and handshake together. At least 1 ms.
    /// URL: connect_timeout
    time_span connect_timeout = std::chrono::seconds{1};
    /// The kernel probes a connection on which nothing has arrived for this long, and again after each third of this
    /// time. If the peer does not answer, the kernel ends the connection once the limit of `tcp_user_timeout` has
    /// passed as well. If that option is 0, it does so after three unanswered probes. The time is rounded up to whole
    /// seconds, and is at most 32767 s. 0: the client does not turn on TCP keepalive. See TCP_KEEPIDLE in tcp(7).
    /// URL: tcp_keepalive
    time_span tcp_keepalive = std::chrono::seconds{15};
    /// The kernel ends a connection if the peer has not accepted sent data for this long, or for `command_timeout` if
    /// that is longer. At most 24 h. 0: the limit of the system, about 15 minutes. See TCP_USER_TIMEOUT in tcp(7).
    /// URL: tcp_user_timeout
    time_span tcp_user_timeout = std::chrono::seconds{10};
    /// Limit for a command, from the call to its result: includes connecting, waiting, redirects and retries. At least
    /// 1 ms.
    /// URL: command_timeout
    time_span command_timeout = std::chrono::seconds{5};
    /// If this is on, blocking commands such as BLPOP have to finish within `command_timeout`, like other commands. If
    /// it is off, the time that a command may block is added to its timeout, and a command that blocks indefinitely has
    /// no deadline.
    /// URL: limit_blocking=yes|no
    bool limit_blocking = false;
    /// The longest time for which the client lets a command block at the server. If the command may block for longer
    /// and has got nothing, the client sends it again. In this way it notices a dead connection, or a node that was
    /// replaced: see docs/connecting.md. 0: the client sends the command once with its whole time, and makes no such
    /// checks.
    /// URL: blocking_check_interval
    time_span blocking_check_interval = std::chrono::seconds{3};
    /// The number of redirects (MOVED, ASK) in a row that a command follows before it fails with `too_many_redirects`.
    /// With 0, the client of a single server uses no other address than that of its URL.
    /// URL: max_redirects
    int max_redirects = 1000;
    /// Whether the client repeats a command whose reply was lost.
    /// URL: repeat=at_most_once|at_least_once|exactly_once
    repeat_policy repeat = repeat_policy::at_most_once;
    /// Like `confirmed_by`, but only for writes that the server records for `exactly_once`. Such a write waits for at
    /// least this many replicas, even if it has confirmed_by(0). 0: there is no such minimum.
    /// URL: min_replicas_acknowledging
    int min_replicas_acknowledging = 0;
    /// The prefix of the keys in which servers keep the records of exactly-once writes. Records contain replies, so
    /// give each ACL user a prefix of its own. Clients recognize each other's named writes only if they have the same
    /// prefix. It must not be empty, or contain `{`.
    /// URL: once_prefix
    std::string once_prefix = "valkeyxx:once:";
    /// The number of retries of a command that was rejected or lost. After that it fails with the last error; usually
    /// its deadline comes first.
    /// URL: max_retries
    int max_retries = 1000;
    /// The failures after which the client tries a command again; command::retry() chooses others for one command.
    /// URL: retry_on=usual|nothing|everything, or a list such as `connection,topology`
    retry_on retries = retry_on::usual;
    /// The first pause before a command is tried again. It ends early if a new topology arrives. At least 1 ms.
    /// URL: retry_delay
    time_span retry_delay = std::chrono::milliseconds{5};
    /// The longest pause before a command is tried again; at least `retry_delay`. After LOADING, NOREPLICAS, BUSY, OOM
    /// and MISCONF, pauses can grow to two and a half times this value.
    /// URL: max_retry_delay
    time_span max_retry_delay = std::chrono::milliseconds{100};
    /// How the pauses grow.
    /// URL: retry_pauses=spread|full_jitter|equal_jitter|doubling
    retry_pauses pauses = retry_pauses::spread;
    /// Returns the pause before the given retry of a command (1, 2 ...), instead of `retry_delay`, `max_retry_delay`
    /// and `pauses`; less than 1 ms counts as 1 ms. It runs while the client holds its lock, so it must not call the
    /// client. If it throws, the pause is `max_retry_delay`.
    std::function<time_span(int retry)> pause_before = {};
    /// The maximum number of unfinished commands in a client. Each takes up to 4 KiB in addition to the memory for its
    /// bytes. `when_full` determines what happens to more.
    /// URL: max_in_flight
    std::size_t max_in_flight = 100'000;
    /// The maximum size of all unfinished commands in a client, in bytes as sent. With `max_in_flight`, it limits the
    /// memory that is used while a node does not respond. A single command may exceed it. A command that has timed out
    /// still counts while bytes of it have to be sent. At least 1.
    /// URL: max_bytes_in_flight
    std::size_t max_bytes_in_flight = 1'073'741'824;
    /// What happens to commands that exceed `max_in_flight`, `max_bytes_in_flight` or the limits for a shard.
    /// URL: when_full=fail|wait
    full_policy when_full = full_policy::fail;
    /// The maximum number of unfinished commands for one shard, so that a shard that does not respond cannot use up the
    /// whole limit of the client. Commands that have timed out count until the shard has answered. 0 means half of
    /// `max_in_flight` in a cluster, and otherwise all of it. If this limit is below `max_in_flight`, the client also
    /// reserves up to an eighth of its own limits for the shards that have few unfinished commands.
    /// URL: max_in_flight_per_shard
    std::size_t max_in_flight_per_shard = 0;
    /// The maximum size of the unfinished commands for one shard, in bytes. A single command may exceed it. 0: half of
    /// `max_bytes_in_flight` in a cluster, otherwise all of it.
    /// URL: max_bytes_in_flight_per_shard
    std::size_t max_bytes_in_flight_per_shard = 0;
    /// Once a node answers too late, the client sends it only as many commands as it can answer in time. The others
    /// wait, or fail early with `timed_out` and have not run. See docs/errors.md#an-overloaded-server.
    /// URL: limit_by_latency=yes|no
    bool limit_by_latency = true;
    /// What happens to commands for a shard that is known to be down. See docs/errors.md.
    /// URL: when_down=wait|fail
    down_policy when_down = down_policy::wait;
    /// The maximum size of a reply, in bytes as received. If a reply is larger, the client discards it, and the command
    /// fails with `protocol_error`. From 64 KiB to 4 GiB - 1.
    /// URL: max_reply_bytes
    std::size_t max_reply_bytes = 1'073'741'824;
    /// The maximum number of values in a reply, nested ones included; each takes 16 bytes of memory. If a reply has
    /// more, the client discards it, and the command fails with `protocol_error`. From 1024 to 2^30.
    /// URL: max_reply_values
    std::size_t max_reply_values = 16'777'216;
    /// The maximum number of exclusive connections to a node. Each blocking command (BLPOP, XREAD BLOCK ...), each
    /// session and each call with apart() uses one. If all are in use, a command waits for one until
    /// its deadline, and the log reports it. At least 1. URL: max_exclusive_connections
    std::size_t max_exclusive_connections = 256;
    /// An exclusive connection is closed when it has not been used for this long. A synchronous client closes it in its
    /// next call.
    /// URL: exclusive_idle_timeout
    time_span exclusive_idle_timeout = std::chrono::minutes{1};
    /// A node is suspected if it has not answered its oldest command, and has sent nothing else, for this long. The
    /// client then asks the other nodes whether the node was replaced, and sends reads elsewhere. Detection takes up to
    /// twice this time. It is also how long a blocking pop waits for its reply after a cancellation or close().
    /// URL: suspect_after
    time_span suspect_after = std::chrono::milliseconds{350};
    /// An asynchronous client sends a PING on a connection that has been idle for this long, and replaces the
    /// connection if there is no reply. In addition, every client sends a PING before the next command if a connection
    /// has had no reply for three times this long. 0: the client sends neither of these PINGs.
    /// URL: ping_interval
    time_span ping_interval = std::chrono::seconds{10};

    /// Which nodes answer commands that only read. With `prefer_replica` and no `replicas`, a single server answers
    /// them even if it is a replica. For the other policies but `primary`, the client of a single server needs
    /// `replicas`.
    /// URL: read_from=primary|prefer_replica|...
    read_from reads = read_from::primary;
    /// The zone of this client for `read_from::same_zone`, as servers have it in `availability-zone`.
    /// URL: availability_zone
    std::string availability_zone = {};
    /// For the client of a single server: the addresses of its replicas, or one address that leads to any of them (a
    /// reader endpoint). They have the same user, password and TLS options. An address without a port has 6379.
    /// Clusters and sentinels report their replicas, so their clients refuse this option.
    /// URL: replicas=host:port,host:port
    std::vector<endpoint> replicas = {};
    /// A replica answers a read only if it is known to have every write that the primary had acknowledged this long
    /// before the call. Otherwise the primary answers. 0: no bound. command::at_most_stale() sets it for one command.
    /// Applies neither to targets that choose nodes, such as on(), nor to scans with `from_replicas`.
    /// URL: max_staleness
    time_span max_staleness = {};
    /// A replica answers a read only if it is known to have every write of this client that the read could see.
    /// Otherwise the primary answers. Has the same exceptions as `max_staleness`.
    /// URL: read_own_writes=yes|no
    bool read_own_writes = false;

    /// Client-side caching of replies.
    /// URL: cache=yes, and the options that start with `cache_`
    cache_options cache = {};

    /// Refresh the topology when something indicates a change. If this is off, a cluster client asks for the topology
    /// only at its start and when you call refresh_topology(). It still follows redirects, and it still finds a
    /// promoted replica if the old primary does not answer or has become a replica. The client of a Sentinel service
    /// cannot turn this off.
    /// URL: auto_refresh=yes|no
    bool auto_refresh = true;
    /// The minimum time from the start of one topology refresh to the next. The client adds up to half of it at random.
    /// If a call waits for the refresh, as topology_refresh() and commands for all shards or nodes do, the client
    /// shortens this time to at most 1 s. 0: no minimum.
    /// URL: refresh_interval
    time_span refresh_interval = std::chrono::milliseconds{350};
    /// The interval at which the client refreshes the topology even if nothing indicates a change. 0: the client
    /// chooses the interval, from 1 to 90 s, by its servers and its use. A synchronous client refreshes only during
    /// calls. Requires `auto_refresh`.
    /// URL: refresh_every
    time_span refresh_every = {};
    /// Use only topologies that cover all slots. Until the client has one, commands fail with `no_topology`; after
    /// that, it keeps the last complete one.
    /// URL: require_full_coverage=yes|no
    bool require_full_coverage = false;
    /// Ask all nodes of the cluster for the topology, not only the seeds. The client always keeps the seeds.
    /// URL: dynamic_seeds=yes|no
    bool dynamic_seeds = true;
    /// Maps each address that a node names (in topologies, MOVED and ASK) to the address at which the client reaches
    /// it: for NAT, containers and tunnels. Has to return the same address each time. It runs while the client holds
    /// its lock, so it must not call the client. If it throws, the address remains unchanged.
    std::function<endpoint(const endpoint&)> address_remap = {};
    /// Apply `address_remap` to the seeds as well.
    /// URL: remap_seeds=yes|no
    bool remap_seeds = false;

    /// The client sends a PING on connections with subscriptions twice in this time. If nothing arrives on such a
    /// connection for this long, its subscriptions move to another node, provided that one can serve them: see
    /// docs/pubsub.md#notice-missed-messages. At least 2 ms.
    /// URL: subscription_timeout
    time_span subscription_timeout = std::chrono::seconds{2};

    /// Receives events: connections, redirects, changes of the topology and more. See observer.hpp.
    std::shared_ptr<observer> watcher = {};

    /// Says that the seeds are nodes of a cluster. A `client` or `async_client` then works like a `cluster` or
    /// `async_cluster` from the start. Without it, such a client has one seed, and does so once that server turns out
    /// to be a node of a cluster. A URL with `valkey+cluster://` and several hosts sets it.
    /// URL: cluster=yes|no
    bool cluster = false;

    /// Each write succeeds only when this many replicas have it, so that a failover to one of them does not lose it. At
    /// most 30. Pops without a destination (LPOP, BLPOP), and the release of a lock with a lease, do not wait. A call
    /// can have its own number: see command::confirmed_by(). 0: no write waits.
    /// URL: confirmed_by
    int confirmed_by = 0;

    /// In a cluster, PUBLISH goes to the primary of its channel's slot, as in valkey-py. Subscriptions to channels and
    /// patterns go to the primary for the first channel or pattern that you subscribe to. That spreads the load, and
    /// lets PUBLISH count the subscribers at that primary. But messages for different channels can overtake each other.
    /// URL: channels_by_slot=yes|no
    bool channels_by_slot = false;

    /// Before its first command, a `client` or `async_client` asks its only seed for the slots of a cluster. If the
    /// seed names them, the client works as it does with the option `cluster`. Otherwise it treats the seed as a single
    /// server.
    /// URL: valkey+cluster:// with one host
    bool may_be_cluster = false;

    /// A `client` or `async_client` uses only its seed, even if that is a node of a cluster. DBSIZE and scans then see
    /// only the keys of that node, and a command for another key fails with MOVED. `cluster` overrides it.
    /// URL: cluster=no
    bool never_cluster = false;
};

/// Parses a URL of the form `valkey://[user:password@]host[:port][,host[:port]...][/database][?option=value&...]`.
///
/// For a service that sentinels monitor, the form is
/// `valkey+sentinel://[user:password@]sentinel[:port][,...]/service[/database][?...]`. User and password are those of
/// the servers; those of the sentinels are options. `valkeys://` and `valkeys+sentinel://` use TLS.
///
/// The names of the options are given above with each member of `config`. Durations have a unit (`250ms`, `5s`),
/// except 0. User, password and values may be percent-encoded. The function also accepts URLs of other clients, which
/// docs/reference/options.md lists.
///
/// Returns `invalid_url` if it does not understand a part of the URL or does not know an option. The error says which
/// part, but quotes nothing that may belong to a password.
///
/// Example: `parse_url("valkey://127.0.0.1:7000,127.0.0.1:7001?command_timeout=2s")`
result<config> parse_url(std::string_view url);

}  // namespace valkeyxx
