// The loops that all rows share.
#include "wide/run.hpp"

#include <utility>

#include <valkeyxx/commands/connection.hpp>

namespace valkeyxx::bench::wide {

bool pace::step(std::uint64_t operations) {
    const limits& length = clock_.until();
    done_ += operations;
    switch (phase_) {
        case phase::connecting:
            warm_at_ = now() + static_cast<std::uint64_t>(length.seconds * 1e9 / 5);
            phase_ = phase::warming_up;
            break;
        case phase::warming_up:
            if (done_ >= work_ / 5 || (length.operations != 0 ? done_ >= length.operations / 5 : now() >= warm_at_)) {
                phase_ = phase::measuring;
                clock_.start();
            }
            break;
        case phase::measuring:
            clock_.completed(operations);
            if (done_ >= work_ || !clock_.running()) {
                clock_.stop();
                phase_ = phase::over;
            }
            break;
        case phase::over:
            break;
    }
    return !is_over();
}

void flight::fly(const std::function<void()>& begin_chain) {
    client_.execute(commands::echo("go"), [&](const result<std::string>& echoed) {
        expect(echoed.value() == "go");
        for (std::size_t i = 0; i < batch_size; ++i) begin_chain();
    });
    landed_.acquire();
}

void run_batches(run& r, std::size_t width, bool reads, const std::function<void(link&, const sample&)>& send,
                 const std::function<void(link&, const sample&)>& take) {
    const std::span<link> links = r.clients.links(reads);
    if (width == 1) {
        r.one_by_one([&](const sample& s) {
            link& to = links[r.clients.node_of(s.key)];
            send(to, s);
            take(to, s);
        });
        return;
    }
    std::vector<std::pair<link*, const sample*>> batch(width);
    do {
        for (auto& [to, s] : batch) {
            s = &r.data.next();
            to = &links[r.clients.node_of(s->key)];
            send(*to, *s);
        }
        for (link& to : links) to.flush();
        for (const auto& [from, s] : batch) take(*from, *s);
    } while (r.time.step(width));
}

}  // namespace valkeyxx::bench::wide
