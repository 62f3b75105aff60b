#include "histories/model.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>

namespace valkeyxx::histories {
namespace {

using model_reply = std::optional<std::string>;  // nullopt: the command is for another type

std::string value_or_nil(const key_state& key) {
    return key.empty() ? "nil" : string_reply(key.front());
}

std::string set_string(key_state& key, const words& c) {
    const std::string option = c.size() > 3 ? c[3] : "";
    if ((option == "NX" && !key.empty()) || (option == "XX" && key.empty())) return "nil";
    std::string reply = option == "GET" ? value_or_nil(key) : string_reply("OK");
    key = {c[2]};
    return reply;
}

model_reply on_string(key_state& key, const words& c) {
    if (c[0] == "GET") return value_or_nil(key);
    if (c[0] == "SET") return set_string(key, c);
    if (c[0] == "APPEND") {
        key = {(key.empty() ? "" : key.front()) + c[2]};
        return std::to_string(key.front().size());
    }
    if (c[0] != "INCRBY") return std::nullopt;
    key = {std::to_string((key.empty() ? 0 : std::stoll(key.front())) + std::stoll(c[2]))};
    return key.front();
}

model_reply on_list(key_state& key, const words& c) {
    if (c[0] == "LRANGE") return array_reply(key);
    if (c[0] == "RPUSH") {
        key.push_back(c[2]);
        return std::to_string(key.size());
    }
    if (c[0] != "LPOP") return std::nullopt;
    std::string first = value_or_nil(key);
    if (!key.empty()) key.erase(key.begin());
    return first;
}

model_reply on_set(key_state& key, const words& c) {
    if (c[0] == "SMEMBERS") return array_reply(key);
    if (c[0] == "SREM") return std::to_string(std::erase(key, c[2]));
    if (c[0] != "SADD") return std::nullopt;
    const auto place = std::ranges::lower_bound(key, c[2]);
    if (place != key.end() && *place == c[2]) return "0";
    key.insert(place, c[2]);
    return "1";
}

model_reply on_hash(key_state& key, const words& c) {
    if (c[0] == "HGETALL") return array_reply(key);
    if (c[0] != "HSET" && c[0] != "HSETNX" && c[0] != "HDEL" && c[0] != "HINCRBY") return std::nullopt;
    const std::string prefix = c[2] + '=';
    auto place = std::ranges::lower_bound(key, prefix);
    const bool existed = place != key.end() && place->starts_with(prefix);
    if (c[0] == "HDEL") {
        if (existed) key.erase(place);
        return existed ? "1" : "0";
    }
    if (c[0] == "HSETNX" && existed) return "0";
    if (!existed) place = key.insert(place, prefix + '0');
    if (c[0] == "HINCRBY") {
        *place = prefix + std::to_string(std::stoll(place->substr(prefix.size())) + std::stoll(c[3]));
        return place->substr(prefix.size());
    }
    *place = prefix + c[3];
    return existed ? "0" : "1";
}

}  // namespace

std::string string_reply(const std::string& text) {
    return '"' + text + '"';
}

std::string array_reply(const std::vector<std::string>& texts) {
    std::string all = "[";
    for (const std::string& text : texts) all.append(all.size() == 1 ? "" : " ").append(string_reply(text));
    return all + ']';
}

std::string apply(key_state& key, const words& command) {
    if (command[0] == "DEL") {
        const bool existed = !key.empty();
        key.clear();
        return existed ? "1" : "0";
    }
    for (const auto on_type : {on_string, on_list, on_set, on_hash}) {
        if (model_reply reply = on_type(key, command)) return *std::move(reply);
    }
    throw std::invalid_argument{"the model does not know " + command[0]};
}

}  // namespace valkeyxx::histories
