#include "cli/observation/observation.hpp"

#include <cerrno>
#include <fstream>
#include <iostream>
#include <system_error>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/asio/ip/address.hpp>

#include <valkeyxx/log.hpp>
#include <valkeyxx/metrics.hpp>

#include "cli/common/public_name.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

std::string check_address(const std::string& text) {
    boost::system::error_code wrong;
    boost::asio::ip::make_address(text, wrong);
    return wrong ? "\"" + text + "\" is not an IP address" : std::string{};
}

// Writes log records to a file or to stderr.
class log_file {
  public:
    log_file(const std::string& name, bool json) : name_{name}, json_{json} {
        if (name == "-") return;
        errno = 0;
        file_.open(name, std::ios::app);
        if (!file_) throw std::system_error{errno, std::generic_category(), "the log " + name + " cannot be written"};
    }

    void write(log_record r) {
        for (log_field& field : r.fields) {
            auto* const name = field.name == "command" ? std::get_if<std::string>(&field.value) : nullptr;
            if (name != nullptr) *name = public_command_name(*name);
        }
        const std::string line = (json_ ? to_json(r) : to_logfmt(r)) + "\n";
        if (name_ == "-") return write_error(line);
        file_ << line << std::flush;
        if (!file_ && !std::exchange(failed_, true)) {
            complain("the log " + name_ + " cannot be written any more");
        }
    }

  private:
    std::string name_;
    bool json_;
    bool failed_ = false;
    std::ofstream file_;
};

}  // namespace

void observation::add_options(CLI::App& app) {
    auto* port = app.add_option("--metrics-port", port_,
                                "Serve Prometheus metrics at http://ADDRESS:PORT/metrics while the program runs; 0 "
                                "selects a free port and prints it on stderr")
                     ->type_name("PORT")
                     ->check(CLI::Range{0, 65535});
    app.add_option("--metrics-address", address_, "Address for the metrics (default: 127.0.0.1)")
        ->type_name("ADDRESS")
        ->check(CLI::Validator{check_address, "", "address"})
        ->needs(port);
    auto* log =
        app.add_option("--log", log_,
                       "Append events of connections, nodes and the topology, and failed commands, to this file; - is "
                       "stderr")
            ->type_name("FILE");
    app.add_option("--log-format", format_, "logfmt (the default) or json")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"logfmt", "json"}))
        ->needs(log);
}

std::shared_ptr<observer> observation::watcher() const {
    if (watcher_) return watcher_;
    std::vector<std::shared_ptr<observer>> all;
    if (!log_.empty()) {
        const auto file = std::make_shared<log_file>(log_, format_ == "json");
        const auto write = [file](const log_record& r) { file->write(r); };
        all.push_back(std::make_shared<log_observer>(write, log_options{.failed_commands = true}));
    }
    if (port_ >= 0) {
        const auto counts = std::make_shared<metrics>();
        all.push_back(counts);
        server_ = std::make_unique<metrics_server>(endpoint{address_, static_cast<std::uint16_t>(port_)},
                                                   [counts] { return counts->prometheus_text(); });
        std::cerr << "valkeyxx: metrics at http://" << server_->at().text() << "/metrics" << std::endl;
    }
    if (!all.empty()) watcher_ = std::make_shared<observers>(all);
    return watcher_;
}

std::shared_ptr<observer> both(std::shared_ptr<observer> one, std::shared_ptr<observer> other) {
    if (!one) return other;
    if (!other) return one;
    return std::make_shared<observers>(std::vector{std::move(one), std::move(other)});
}

}  // namespace valkeyxx::cli
