// The clients and the commands of the server. Asio, structures, codecs, modules, patterns and a few others have headers
// of their own, which docs/reference/api/README.md lists.
#pragma once

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/async_command_monitor.hpp>
#include <valkeyxx/async_scan.hpp>
#include <valkeyxx/async_session.hpp>
#include <valkeyxx/async_subscriber.hpp>
#include <valkeyxx/aws_iam.hpp>
#include <valkeyxx/borrowed.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/cluster.hpp>
#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/credentials.hpp>
#include <valkeyxx/file_credentials.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/log.hpp>
#include <valkeyxx/metrics.hpp>
#include <valkeyxx/monitor.hpp>
#include <valkeyxx/observer.hpp>
#include <valkeyxx/optimistic.hpp>
#include <valkeyxx/outcome.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/sentinel.hpp>
#include <valkeyxx/sentinel_link.hpp>
#include <valkeyxx/session.hpp>
#include <valkeyxx/shared_cache.hpp>
#include <valkeyxx/subscriber.hpp>
#include <valkeyxx/topology_change.hpp>
#include <valkeyxx/topology_refresh.hpp>
#include <valkeyxx/version.hpp>
