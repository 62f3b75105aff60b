# A user's project with tests. It needs the installed library and GoogleTest.
cmake_minimum_required(VERSION 4.4)
project(wallets LANGUAGES CXX)

find_package(valkeyxx 0.7 REQUIRED COMPONENTS testing)
find_package(GTest REQUIRED)
add_executable(wallets_test wallets_test.cpp)
target_link_libraries(wallets_test PRIVATE valkeyxx::testing GTest::gtest_main)
