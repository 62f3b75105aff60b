#include <valkeyxx/testing/reply.hpp>

#include <algorithm>
#include <stdexcept>

#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/reply_access.hpp"

#include <valkeyxx/argument.hpp>
#include <valkeyxx/print.hpp>

namespace valkeyxx::testing {
namespace {

std::string_view one_line(std::string_view text) {
    if (text.find_first_of("\r\n") == std::string_view::npos) return text;
    throw std::invalid_argument{"a status or an error cannot have a line end: " + to_line(text)};
}

}  // namespace

reply::reply(std::string_view text) : reply{encoded(resp::bulk(text))} {}

reply::reply(double number) {
    const std::string digits{argument{number}.text()};
    resp2_ = resp::bulk(digits);
    resp3_ = ',' + digits + "\r\n";
}

reply::reply(std::nullopt_t /*none*/) : resp2_{resp::nil()}, resp3_{resp::null()} {}

reply reply::encoded(const std::string& bytes) {
    reply made;
    made.resp2_ = made.resp3_ = bytes;
    return made;
}

reply reply::ok() {
    return status("OK");
}

reply reply::status(std::string_view text) {
    return encoded(resp::status(one_line(text)));
}

reply reply::error(std::string_view text) {
    return encoded(resp::error(one_line(text)));
}

reply reply::array(const std::vector<reply>& elements) {
    reply made = encoded('*' + std::to_string(elements.size()) + "\r\n");
    for (const reply& element : elements) made.append(element);
    return made;
}

reply reply::map(const std::vector<std::pair<reply, reply>>& entries) {
    reply made;
    made.resp2_ = '*' + std::to_string(2 * entries.size()) + "\r\n";
    made.resp3_ = '%' + std::to_string(entries.size()) + "\r\n";
    for (const auto& [name, content] : entries) {
        made.append(name);
        made.append(content);
    }
    return made;
}

void reply::append(const reply& element) {
    if (element.kind_ != kind::value || element.delay_.count() != 0) {
        throw std::invalid_argument{"silence(), close() and after() apply to a whole reply, not to an element"};
    }
    resp2_ += element.resp2_;
    resp3_ += element.resp3_;
}

reply reply::silence() {
    reply made;
    made.kind_ = kind::silence;
    return made;
}

reply reply::close() {
    reply made;
    made.kind_ = kind::close;
    return made;
}

reply reply::after(time_span delay) const {
    reply later = *this;
    // Longer than any test, and short enough to be added to a clock's time.
    later.delay_ = std::clamp<std::chrono::milliseconds>(delay, {}, std::chrono::hours{24 * 365});
    return later;
}

answer reply_access::to_answer(const reply& given, bool resp3) {
    if (is_silence(given)) return answer::silence();
    return (is_value(given) ? answer{resp3 ? given.resp3_ : given.resp2_} : answer::close()).after(given.delay_);
}

reply reply_access::joined(std::vector<reply> parts) {
    std::chrono::milliseconds delay{0};
    for (reply& part : parts) {
        delay += std::exchange(part.delay_, {});
        if (!is_value(part)) return part.after(delay);
    }
    return reply::array(parts).after(delay);
}

}  // namespace valkeyxx::testing
