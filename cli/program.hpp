// valkeyxx: Valkey clusters from the command line.
#pragma once

namespace valkeyxx::cli {

/// Runs the subcommand that the arguments name, and returns the exit code. Results go to stdout, everything else to
/// stderr. Erases the arguments.
int run_program(int argc, char** argv);

}  // namespace valkeyxx::cli
