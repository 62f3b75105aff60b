#include "support/certificates.hpp"

#include <cstdint>
#include <fstream>
#include <stdexcept>

#include "support/program.hpp"

namespace valkeyxx::testing {
namespace {

void openssl(arguments words) {
    words.insert(words.begin(), "openssl");
    const auto done = run_program(words);
    if (done.exit_code != 0) throw std::runtime_error{"openssl " + words[1] + ": " + done.err};
}

void make_key(const std::string& file) {
    openssl({"ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", file});
}

}  // namespace

certificate_authority::certificate_authority(const std::string& name) {
    make_key(key_file());
    openssl({"req", "-config", "/dev/null", "-x509", "-new", "-key", key_file(), "-subj", "/CN=" + name, "-addext",
             "basicConstraints=critical,CA:TRUE", "-days", "2", "-out", file()});
}

certificate_authority::certificate_authority(const std::string& name, const certificate_authority& above, int days) {
    above.sign(folder_.file("ca"), name, "basicConstraints=critical,CA:TRUE", days);
}

certificate_files certificate_authority::issue(const std::string& names, int days) {
    return sign(folder_.file(std::to_string(++issued_)), "test", "subjectAltName=" + names, days);
}

certificate_files certificate_authority::issue_responder() {
    return sign(folder_.file(std::to_string(++issued_)), "responder", "extendedKeyUsage=OCSPSigning", 2);
}

certificate_files certificate_authority::sign(const std::string& stem, const std::string& subject,
                                              const std::string& extension, int days) const {
    make_key(stem + ".key");
    openssl({"req", "-config", "/dev/null", "-new", "-key", stem + ".key", "-subj", "/CN=" + subject, "-out",
             stem + ".csr"});
    std::ofstream{stem + ".ext"} << extension << '\n';
    openssl({"x509", "-req", "-in", stem + ".csr", "-CA", file(), "-CAkey", key_file(), "-CAcreateserial", "-days",
             std::to_string(days), "-extfile", stem + ".ext", "-out", stem + ".pem"});
    return {stem + ".pem", stem + ".key"};
}

arguments certificate_authority::server_arguments(std::uint16_t port, const certificate_files& own,
                                                  const std::string& clients) const {
    return {"--tls-port",         std::to_string(port),
            "--tls-cert-file",    own.certificate,
            "--tls-key-file",     own.key,
            "--tls-ca-cert-file", file(),
            "--tls-auth-clients", clients};
}

}  // namespace valkeyxx::testing
