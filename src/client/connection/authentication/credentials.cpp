#include <valkeyxx/credentials.hpp>

#include <utility>

#include "client/connection/authentication/credential_core.hpp"

namespace valkeyxx {

credential_source::credential_source(question ask) {
    if (!ask)
        throw exception{
            error{errc::invalid_argument, "a credential_source needs a function that provides credentials"}};
    core_ = std::make_shared<core>(std::move(ask));
}

void credential_source::changed() {
    core_->tell_all();
}

}  // namespace valkeyxx
