// What all patterns of one client share.
#pragma once

#include <memory>

#include "patterns/common/background_loop.hpp"
#include "patterns/common/replicated_write.hpp"
#include "patterns/common/waiting_lines.hpp"

#include <valkeyxx/detail/client_extension.hpp>

namespace valkeyxx::patterns {

struct client_share final : detail::client_extension {
    template <class Client>
    [[nodiscard]] static std::shared_ptr<client_share> of_client(Client& c) {
        const auto make = []() -> std::shared_ptr<client_extension> { return std::make_shared<client_share>(); };
        return std::static_pointer_cast<client_share>(of(c, make));
    }

    void closed() noexcept override { client_closed.set(); }
    void detach() noexcept override { background->stop(); }

    event client_closed;
    waiting_lines lines;
    replica_memory replicas;
    std::shared_ptr<background_loop> background = std::make_shared<background_loop>();  ///< if it is synchronous
};

}  // namespace valkeyxx::patterns
