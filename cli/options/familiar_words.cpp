#include "cli/options/familiar_words.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <span>
#include <string_view>
#include <utility>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include <valkeyxx/command.hpp>

#include "cli/habits/habits.hpp"

namespace valkeyxx::cli {

namespace familiar_words_detail {
namespace {

using word_list = std::vector<std::string>;

bool names_server(std::string_view word) {
    constexpr std::array<std::string_view, 5> all{"-h", "-p", "-s", "-u", "--url"};
    return std::ranges::contains(all, word) || word.starts_with("--url=");
}

bool is_about_server(std::string_view word) {
    return names_server(word) || word == "-a" || word == "--pass" || word.starts_with("--pass=") || word == "-n";
}

bool is_last(const CLI::App& app) {
    return app.get_subcommands([](const CLI::App*) { return true; }).empty();
}

// An option of the subcommand, or of a parent, where it applies to all subcommands below.
const CLI::Option* option_of(const CLI::App* app, const std::string& name) {
    for (; app != nullptr; app = app->get_parent()) {
        if (const auto* const found = app->get_option_no_throw(name)) return found;
    }
    return nullptr;
}

bool needs_value(const CLI::App* app, const std::string& name) {
    const auto* const option = option_of(app, name);
    if (option != nullptr) return option->get_items_expected_min() > 0;
    return habits::takes_value(name) || (is_about_server(name) && !name.contains('='));
}

// Whether the library knows a command of this name.
bool is_command(std::span<const std::string> given) {
    const std::vector<std::string_view> words(given.begin(), given.end());
    return encoded_command{words}.facts().route != key_route::unlisted;
}

void append(word_list& to, std::span<const std::string> more) {
    to.insert(to.end(), more.begin(), more.end());
}

// Sorts the words of a command line by what they are.
class sorted_line {
  public:
    sorted_line(const CLI::App& program, const subcommand_definer& define, const word_list& given)
        : program_{&program}, define_{&define}, now_{&program}, left_{given} {
        while (!left_.empty() && take_next()) {
        }
    }

    [[nodiscard]] bool has_only_options() const { return path_.empty() && left_.empty(); }
    [[nodiscard]] bool has_server() const {
        return std::ranges::any_of(servers_, [](const word_list& option) { return names_server(option.front()); });
    }
    void enter(const std::string& name) {
        const CLI::App* const below = subcommand(*now_, name);
        if (below == nullptr) throw CLI::ValidationError{"there is no subcommand " + name};
        now_ = below;
        path_.push_back(name);
    }

    [[nodiscard]] word_list words() const {
        word_list all = path_;
        if (is_last(*now_)) append_servers(all);
        for (const word_list& one : others_) {
            const std::string name = one.front().substr(0, one.front().find('='));
            const bool is_foreign = name.starts_with('-') && option_of(owner(), name) == nullptr;
            append(all, is_foreign ? habits::translate(owner()->get_name(), one).value_or(one) : one);
        }
        append(all, left_);
        return all;
    }

  private:
    [[nodiscard]] const CLI::App* subcommand(const CLI::App& of, const std::string& name) const {
        if (&of == program_) (*define_)(name);
        const auto all = of.get_subcommands([&](const CLI::App* one) { return one->get_name() == name; });
        return all.empty() ? nullptr : all.front();
    }
    [[nodiscard]] const CLI::App* exec() const { return subcommand(*program_, "exec"); }
    // Options before the subcommand are those of exec, or common to all.
    [[nodiscard]] const CLI::App* owner() const { return is_last(*now_) ? now_ : exec(); }
    [[nodiscard]] bool plain_word_follows() const { return left_.size() > 1 && !left_[1].starts_with('-'); }
    const std::string& take() { return std::exchange(left_, left_.subspan(1)).front(); }

    // Returns false if the words that are left must stay as they are.
    bool take_next() {
        const std::string& word = left_.front();
        if (word == "--") {
            if (now_ == program_ && plain_word_follows()) enter("exec");
            if (now_ == exec() && plain_word_follows()) take();  // CLI11 would end the subcommand at the mark
            return false;
        }
        if (!word.starts_with('-')) return take_plain_word();
        if (word == "-h" && (!plain_word_follows() || subcommand(*now_, left_[1]) != nullptr)) {
            take();
            path_.emplace_back("--help");
        } else if (now_ == program_ && word != "-h" && program_->get_option_no_throw(word) != nullptr) {
            path_.push_back(take());
        } else {
            take_option();
        }
        return true;
    }

    bool take_plain_word() {
        const CLI::App* const below = subcommand(*now_, left_.front());
        if (now_ == program_ && begins_command(below)) {
            enter("exec");
            return false;
        }
        if (below != nullptr) {
            enter(take());
            return true;
        }
        if (now_ == program_ || now_ == exec()) return false;
        others_.push_back({take()});
        return true;
    }

    // After a server, any other word than a subcommand is a command, even if only a module has it. So are "scan 0",
    // "pubsub channels" and "sentinel masters".
    [[nodiscard]] bool begins_command(const CLI::App* namesake) const {
        const bool has_node =
            std::ranges::any_of(others_, [](const word_list& one) { return one[0].starts_with("--node"); });
        if (namesake == nullptr) return !servers_.empty() || has_node || is_command(left_);
        if (!plain_word_follows()) return false;
        if (left_[0] == "scan") return std::isdigit(static_cast<unsigned char>(left_[1][0])) != 0;
        if (left_[0] == "pubsub") return is_command(left_);
        const bool names_service = left_.size() > 2 && !left_[2].starts_with('-');
        return left_[0] == "sentinel" && !servers_.empty() &&
               (names_service || subcommand(*namesake, left_[1]) == nullptr);
    }

    void take_option() {
        const std::string& word = take();
        const auto equals = word.starts_with("--") ? word.find('=') : std::string::npos;
        const std::string name = word.substr(0, equals);
        if (now_ == program_ && name == "--eval") enter("exec");
        if (const auto mode = habits::mode_of(word); now_ == program_ && !mode.empty()) enter(mode.front());
        word_list option{word};
        if (equals == std::string::npos) {
            if (!left_.empty() && needs_value(owner(), word)) option.push_back(take());
        } else if (habits::takes_value(name) || (equals + 1 == word.size() && needs_value(owner(), name))) {
            option = {name, word.substr(equals + 1)};  // after "--match=", CLI11 would take the next word
        }
        const bool has_value = option.size() == 2 || equals != std::string::npos;
        (has_value && is_about_server(name) ? servers_ : others_).push_back(std::move(option));
    }

    void append_servers(word_list& all) const {
        for (const word_list& option : servers_) {
            const std::string name = option.front().substr(0, option.front().find('='));
            if (option_of(now_, name) == nullptr) {
                throw CLI::ValidationError{now_->get_name() + " does not support " + name +
                                           ": it does not use a server"};
            }
            append(all, option);
        }
    }

    const CLI::App* program_;
    const subcommand_definer* define_;
    const CLI::App* now_;
    std::span<const std::string> left_;
    word_list path_;  // up to the subcommand
    std::vector<word_list> servers_;
    std::vector<word_list> others_;  // options with their values, and arguments
};

}  // namespace
}  // namespace familiar_words_detail

std::vector<std::string> own_words(const CLI::App& program, const subcommand_definer& define,
                                   const std::vector<std::string>& given, bool on_terminal) {
    familiar_words_detail::sorted_line line{program, define, given};
    if (line.has_only_options() && (on_terminal || line.has_server())) line.enter("prompt");
    return line.words();
}

}  // namespace valkeyxx::cli
