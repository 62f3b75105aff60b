// Everything of the library valkeyxx::testing, for tests of code that uses the client. It needs no test framework.
#pragma once

#include <valkeyxx/testing/command_pattern.hpp>
#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/testing/random_faults.hpp>
#include <valkeyxx/testing/reply.hpp>
#include <valkeyxx/testing/scripted_server.hpp>
