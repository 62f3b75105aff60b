// Commands go to hiredis as argument vectors, which is its fastest way.
#include "wide/peer.hpp"

#ifdef VALKEYXX_BENCH_HIREDIS_TLS
#    include <hiredis/hiredis_ssl.h>
#endif

namespace valkeyxx::bench::wide {

link::link(std::uint16_t port, const std::string& authority) : context_{redisConnect("127.0.0.1", port)} {
    if (!context_ || context_->err != 0) die("hiredis cannot connect");
    if (authority.empty()) return;
#ifdef VALKEYXX_BENCH_HIREDIS_TLS
    const std::unique_ptr<redisSSLContext, decltype(&redisFreeSSLContext)> how{
        redisCreateSSLContext(authority.c_str(), nullptr, nullptr, nullptr, nullptr, nullptr), redisFreeSSLContext};
    if (!how) die("hiredis cannot read the certificate");
    if (redisInitiateSSLWithContext(context_.get(), how.get()) != REDIS_OK) die(context_->errstr);
#else
    die("this program was built without hiredis_ssl");
#endif
}

bool link::has_tls() {
#ifdef VALKEYXX_BENCH_HIREDIS_TLS
    return true;
#else
    return false;
#endif
}

void link::append(words first, texts more) {
    for (const std::string_view word : first) add(word);
    for (const std::string_view word : more) add(word);
    queue();
}

void link::append(words first, std::span<const text_pair> more) {
    for (const std::string_view word : first) add(word);
    for (const auto& [name, text] : more) {
        add(name);
        add(text);
    }
    queue();
}

void link::queue() {
    if (redisAppendCommandArgv(context_.get(), static_cast<int>(bytes_.size()), bytes_.data(), sizes_.data()) !=
        REDIS_OK)
        die(context_->errstr);
    bytes_.clear();
    sizes_.clear();
}

void link::flush() {
    for (int done = 0; done == 0;) {
        if (redisBufferWrite(context_.get(), &done) != REDIS_OK) die(context_->errstr);
    }
}

link::reply link::next() {
    void* got = nullptr;
    if (redisGetReply(context_.get(), &got) != REDIS_OK) die(context_->errstr);
    reply r{static_cast<redisReply*>(got)};
    if (r->type == REDIS_REPLY_ERROR) die(r->str);
    return r;
}

}  // namespace valkeyxx::bench::wide
