// Knows the commands whose replies have no pairs. A decoder cannot tell: in RESP2, pairs look like any other array.
//
// Lists, SORT, MGET, scripts and unknown commands are left out, since their user decides what follows what.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>
#include <string>
#include <string_view>

#include "command_core/table.hpp"
#include "resp/request_words.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::detail {
namespace {

struct unpaired_reply {
    std::string_view commands;        // each between commas
    std::string_view returns;         // for the error
    std::string_view instead = {};    // the right call. "*" stands for the command's name in lower case
    std::string_view unless = {};     // an option with which the reply has pairs
    std::string_view only_with = {};  // an option without which it has pairs
    pairing at_most = pairing::none;
};

constexpr std::string_view scores_later = "zmscore() for the scores";
constexpr std::string_view in_order = "a std::vector, in which they have the order of the arguments";

constexpr std::array unpaired_replies{
    unpaired_reply{",ZRANGE,ZREVRANGE,ZRANGEBYSCORE,ZREVRANGEBYSCORE,ZDIFF,ZINTER,ZUNION,ZRANDMEMBER,",
                   "members without their scores", "*_with_scores(), or add WITHSCORES", "WITHSCORES"},
    unpaired_reply{",ZRANGEBYLEX,ZREVRANGEBYLEX,", "members without their scores", scores_later},
    unpaired_reply{",ZSCAN,", "members without their scores", "zscan()", {}, "NOSCORES"},
    unpaired_reply{",HRANDFIELD,", "fields without their values", "*_with_values(), or add WITHVALUES", "WITHVALUES"},
    unpaired_reply{",HKEYS,", "fields without their values", "hgetall()"},
    unpaired_reply{",HSCAN,", "fields without their values", "hscan()", {}, "NOVALUES"},
    unpaired_reply{",HVALS,", "values without their fields", "hgetall()"},
    unpaired_reply{",SMEMBERS,SDIFF,SINTER,SUNION,SPOP,SRANDMEMBER,SSCAN,VRANDMEMBER,", "members in no order"},
    unpaired_reply{",KEYS,SCAN,CLUSTERSCAN,CLUSTER GETKEYSINSLOT,", "keys without their values",
                   "mget() for the values"},
    unpaired_reply{",GEOSEARCH,GEORADIUS,GEORADIUS_RO,GEORADIUSBYMEMBER,GEORADIUSBYMEMBER_RO,",
                   "members without their distances", "geosearch_details(), or add WITHDIST", "WITH"},
    unpaired_reply{",VSIM,", "elements without their scores", "vsim(), or add WITHSCORES", "WITH"},
    unpaired_reply{",PUBSUB CHANNELS,PUBSUB SHARDCHANNELS,", "channels without their numbers of subscribers",
                   "pubsub_numsub() or pubsub_shardnumsub()"},
    unpaired_reply{",ACL CAT,ACL LIST,ACL USERS,COMMAND LIST,FT._LIST,JSON.OBJKEYS,", "single names or lines"},
    unpaired_reply{",XCLAIM,XAUTOCLAIM,", "IDs without their entries", "*()", {}, "JUSTID"},
    unpaired_reply{",LPOS,", "positions without their elements"},
    unpaired_reply{",VEMB,", "the numbers of a vector", "a std::vector<float>", "RAW", {}, pairing::pairs},
    // The caller may have asked for things that belong together, such as a longitude and a latitude.
    unpaired_reply{",HMGET,HGETEX,HGETDEL,",
                   "values without their fields",
                   "hgetall(), or a std::vector, in which the values have the order of the fields",
                   {},
                   {},
                   pairing::pairs},
    unpaired_reply{
        ",ZMSCORE,SMISMEMBER,GEOHASH,GEOPOS,SCRIPT EXISTS,BF.MEXISTS,BF.MADD,BF.INSERT,HTTL,HPTTL,HEXPIRETIME,"
        "HPEXPIRETIME,HEXPIRE,HPEXPIRE,HEXPIREAT,HPEXPIREAT,HPERSIST,",
        "answers without the arguments that they are about",
        in_order,
        {},
        {},
        pairing::pairs},
};

bool is_for(const unpaired_reply& rule, std::string_view name) noexcept {
    const std::string_view all = rule.commands;
    for (auto at = all.find(name); at != std::string_view::npos; at = all.find(name, at + 1)) {
        if (all[at - 1] == ',' && all[at + name.size()] == ',') return true;
    }
    return false;
}

// Looks only behind the required arguments. "WITH" stands for all options that begin so.
bool has_option(const encoded_command& sent, std::string_view option) {
    const auto required = static_cast<std::size_t>(std::abs(sent.facts().info->arity));
    std::size_t at = 0;
    const std::size_t words = resp::read_header(sent.bytes(), at);
    std::string_view before;
    for (std::size_t i = 0; i < words; ++i) {
        const std::string_view word = resp::read_word(sent.bytes(), at);
        const bool is_option = i >= required && !same_word(before, "MATCH");
        if (is_option && same_word(option == "WITH" ? word.substr(0, option.size()) : word, option)) return true;
        before = word;
    }
    return false;
}

std::string remedy_of(const unpaired_reply& rule, const encoded_command& sent) {
    const std::string_view name = sent.facts().info->name;
    if (name == "ZRANGE" && has_option(sent, "BYLEX")) return std::string{scores_later};
    if (rule.instead.empty()) return "a std::vector or a std::set of single values";
    if (!rule.instead.starts_with('*')) return std::string{rule.instead};
    std::string function{name};
    for (char& letter : function) letter = static_cast<char>(letter - 'A' + 'a');
    return function.append(rule.instead.substr(1));
}

}  // namespace

void refuse_missing_pairs(const encoded_command& sent, pairing wanted) {
    const listed_command& info = *sent.facts().info;
    if (info.name.empty() || info.id == command_id::hgetall) return;  // the usual case needs no search
    const auto rule = std::ranges::find_if(unpaired_replies, [&](const auto& one) { return is_for(one, info.name); });
    if (rule == unpaired_replies.end() || wanted <= rule->at_most) return;
    if (!rule->unless.empty() && has_option(sent, rule->unless)) return;
    if (!rule->only_with.empty() && !has_option(sent, rule->only_with)) return;
    const char* const read_as = wanted == pairing::names ? "names and values" : "pairs";
    throw exception{error{errc::invalid_argument, std::string{info.name} + " returns " + std::string{rule->returns} +
                                                      ", which cannot be read as " + read_as + ": use " +
                                                      remedy_of(*rule, sent)}};
}

}  // namespace valkeyxx::detail
