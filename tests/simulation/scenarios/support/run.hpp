// Runs the body of a test as a simulated thread, and lets it pass virtual time.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <initializer_list>
#include <string>

#include "world.hpp"

namespace valkeyxx::scenarios {

using virtual_time = std::chrono::duration<double, std::milli>;

/// Since the start of the scenario.
inline virtual_time now() {
    return simulation::scheduler::elapsed();
}
/// Servers and other threads run meanwhile; a synchronous client without a call does nothing.
void pass(virtual_time time);
/// Looks once a millisecond, and returns how long it took. Throws after 30 s.
virtual_time pass_until(const std::string& what, const std::function<bool()>& holds);
/// Adds a line to the trace.
void note(const std::string& text);

/// Each call has a new network and machine.
void run_scenario(const std::function<void()>& body);
/// At most once in a scenario. The servers outlive its body.
simulation::world& make_world(simulation::plan servers);
/// From now on, scenarios print all that happens in them.
void print_whole_traces();

template <class Scenario, class Parameter>
void run_scenario_for(std::initializer_list<Parameter> all) {
    for (const Parameter& each : all) {
        SCOPED_TRACE("for " + ::testing::PrintToString(each));
        run_scenario([&each] { Scenario{}.body(each); });
    }
}

}  // namespace valkeyxx::scenarios

// NOLINTBEGIN(readability-identifier-naming): they stand where other tests have TEST_F

/// The fixture is a plain struct, which is made and destroyed in virtual time.
#define SCENARIO(fixture, name)                          \
    struct fixture##_##name : fixture {                  \
        void body();                                     \
    };                                                   \
    TEST(fixture, name) {                                \
        run_scenario([] { fixture##_##name{}.body(); }); \
    }                                                    \
    void fixture##_##name::body()

/// Runs once for each of the values that follow the declaration of the parameter.
#define SCENARIO_FOR(fixture, name, parameter, ...)        \
    struct fixture##_##name : fixture {                    \
        void body(parameter);                              \
    };                                                     \
    TEST(fixture, name) {                                  \
        run_scenario_for<fixture##_##name>({__VA_ARGS__}); \
    }                                                      \
    void fixture##_##name::body(parameter)

// NOLINTEND(readability-identifier-naming)
