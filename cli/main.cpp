// The entry point alone, so that unit tests can link all the rest of the program.
#include "cli/program.hpp"

int main(int argc, char** argv) {
    return valkeyxx::cli::run_program(argc, argv);
}
