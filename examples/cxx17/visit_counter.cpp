// The only file of the program that is compiled as C++20.
#include "visit_counter.hpp"

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

struct visit_counter::state {
    vk::client client;
};

visit_counter::visit_counter(const std::string& url) : state_{new state{vk::client{url}}} {}

visit_counter::~visit_counter() = default;

std::int64_t visit_counter::count(const std::string& page) {
    return state_->client.execute(cmd::incr("visits:" + page));
}
