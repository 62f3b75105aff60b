// The program behind bench/run_wide.py. It keeps its connections, and answers each line of its input with one line.
//
//   valkeyxx_bench_wide --list
//   valkeyxx_bench_wide SETUP AUTHORITY PORT...
//
//   fill ROW BYTES COUNT                                         replaces all data of the servers with that of a row
//   valkeyxx|hiredis ROW BYTES COUNT INTERFACE SECONDS OPS       one run: of OPS operations, or if that is 0, by time
#include <algorithm>
#include <array>
#include <exception>
#include <iostream>
#include <map>
#include <sstream>
#include <string>

#include "wide/run.hpp"

namespace valkeyxx::bench::wide {
namespace {

struct interface {
    std::string_view name;
    driver row::*run;
};
constexpr auto interfaces = std::to_array<interface>({{"single", &row::single},
                                                      {"pipelines", &row::pipelines},
                                                      {"callbacks", &row::callbacks},
                                                      {"coroutines", &row::coroutines}});

std::vector<row> all_rows() {
    std::vector<row> rows;
    add_commands(rows);
    add_messages(rows);
    add_scans(rows);
    add_patterns(rows);
    return rows;
}

void list() {
    std::cout << "hiredis " << HIREDIS_MAJOR << '.' << HIREDIS_MINOR << '.' << HIREDIS_PATCH << '\n';
    for (const std::string_view name : setup::names()) std::cout << "setup " << name << '\n';
    for (const row& r : all_rows()) {
        std::cout << "row " << r.name << ' ' << r.has_sizes << ' ' << r.reads;
        for (const interface& i : interfaces) {
            if (r.*i.run) std::cout << ' ' << i.name;
        }
        std::cout << '\n';
    }
}

const auto& named(const auto& all, const std::string& name) {
    const auto found = std::ranges::find_if(all, [&name](const auto& one) { return one.name == name; });
    if (found == all.end()) die("there is no row or interface '" + name + "'");
    return *found;
}

void fill(setup& clients, const row& r, const samples& data) {
    for (link& primary : clients.links()) primary.ask({"FLUSHALL", "SYNC"});
    if (r.fill) r.fill(clients.sync(), data);
    if (!clients.has_replica()) return;
    link& primary = clients.links().front();
    primary.ask({"PUBLISH", "filled", ""});  // WAIT is about what this connection has written
    if (!converted<bool>(*primary.ask({"WAIT", "1", "30000"}))) die("the replica does not have the data");
}

void serve(setup& clients) {
    const std::vector<row> rows = all_rows();
    std::map<std::pair<std::size_t, std::size_t>, samples> sizes;
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream words{line};
        std::string who;
        std::string name;
        std::size_t bytes = 0;
        std::size_t count = 0;
        if (!(words >> who >> name >> bytes >> count)) die("cannot read: " + line);
        const row& r = named(rows, name);
        samples& data = sizes.try_emplace({bytes, count}, bytes, count).first->second;
        if (who == "fill") {
            fill(clients, r, data);
            std::cout << "{}\n" << std::flush;
            continue;
        }
        std::string way;
        limits length;
        if (!(words >> way >> length.seconds >> length.operations)) die("cannot read: " + line);
        const driver& own = r.*named(interfaces, way).run;
        if (!own || (who != "valkeyxx" && who != "hiredis")) die("there is no such cell: " + line);
        run one{.clients = clients, .data = data, .time = pace{length}};
        if (who == "valkeyxx") {
            own(one);
        } else {
            r.baseline(one, way == "single" ? 1 : batch_size);
        }
        std::cout << one.time.clock().json(who, name) << '\n' << std::flush;
    }
}

}  // namespace
}  // namespace valkeyxx::bench::wide

int main(int argc, char** argv) try {
    namespace bench = valkeyxx::bench;
    const std::vector<std::string> words(argv + 1, argv + argc);
    if (words.size() == 1 && words[0] == "--list") {
        bench::wide::list();
        return 0;
    }
    if (words.size() < 3) bench::die("bench/run_wide.py runs this program; see the top of bench/wide/main.cpp");
    std::vector<std::uint16_t> ports;
    for (const std::string& port : std::span{words}.subspan(2))
        ports.push_back(static_cast<std::uint16_t>(std::stoi(port)));
    bench::wide::setup clients{words[0], ports, words[1]};
    bench::wide::serve(clients);
} catch (const std::exception& e) {
    valkeyxx::bench::die(e.what());
}
