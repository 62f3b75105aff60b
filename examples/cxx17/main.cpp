// The part of the program that stays C++17.
//
//   visits valkey://127.0.0.1:6379
#include <exception>
#include <iostream>

#include "visit_counter.hpp"

int main(int argc, char** argv) try {
    visit_counter visits{argc > 1 ? argv[1] : ""};
    const auto number = visits.count("home");
    std::cout << "visit " << number << ", from C++" << __cplusplus / 100 % 100 << '\n';
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
