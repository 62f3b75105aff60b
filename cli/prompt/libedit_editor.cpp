// The prompt with libedit. It gets its characters from here, where hints are drawn while it waits.
#include "cli/prompt/line_editor.hpp"

#ifdef VALKEYXX_HAS_LIBEDIT
#    include <histedit.h>
#    include <sys/ioctl.h>
#    include <unistd.h>

#    include <algorithm>
#    include <array>
#    include <climits>
#    include <clocale>
#    include <cstdio>
#    include <cstdlib>
#    include <cwchar>
#    include <exception>
#    include <new>
#    include <stdexcept>
#    include <utility>

#    include "cli/output/show.hpp"
#    include "cli/prompt/history_file.hpp"
#    include "cli/prompt/typed_line.hpp"
#endif

namespace valkeyxx::cli::prompt {

#ifdef VALKEYXX_HAS_LIBEDIT

namespace {

constexpr wchar_t unreadable = L'\uFFFD';
constexpr auto invalid_sequence = static_cast<std::size_t>(-1);
constexpr auto incomplete_sequence = static_cast<std::size_t>(-2);

std::size_t screen_columns() {
    winsize size{};
    return ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col != 0 ? size.ws_col : 80;
}

std::string encoded(std::wstring_view text) {
    std::string all;
    std::mbstate_t state{};
    std::array<char, MB_LEN_MAX> bytes{};
    for (const wchar_t c : text) {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe with a state of its own
        const auto count = std::wcrtomb(bytes.data(), c, &state);
        if (count != invalid_sequence) all.append(bytes.data(), count);  // always, since it was decoded before
    }
    return all;
}

std::string in_columns(const std::vector<std::string>& names) {
    std::size_t width = 1;
    for (const std::string& name : names) width = std::max(width, name.size() + 2);
    const std::size_t per_row = std::max<std::size_t>(screen_columns() / width, 1);
    std::string all;
    for (std::size_t i = 0; i < names.size(); ++i) {
        all += i % per_row == 0 ? "\n" : std::string(width - names[i - 1].size(), ' ');
        all += names[i];
    }
    return all + "\n";
}

// After what libedit has written.
void draw(std::string_view text) {
    static_cast<void>(std::fflush(stdout));  // a failure repeats itself below
    write_result(text);
}

class edited_lines final : public line_editor {
  public:
    edited_lines(terminal& keys, const command_guide& guide) : keys_{&keys}, guide_{&guide} {
        if (!history_ || !editor_) throw std::bad_alloc{};
        HistEvent event{};
        ::history(history_.get(), &event, H_SETSIZE, static_cast<int>(history_file::kept_lines));
        ::history(history_.get(), &event, H_SETUNIQUE, 1);
        for (const std::string& line : file_.load()) ::history(history_.get(), &event, H_ENTER, line.c_str());
        configure(editor_.get());
    }

    std::optional<std::string> read(const std::string& label) override {
        label_ = label;
        has_unreadable_ = is_abandoned_ = false;
        int count = 0;
        const wchar_t* const typed = ::el_wgets(editor_.get(), &count);
        if (failure_) std::rethrow_exception(failure_);
        draw(interrupt_token::stop_requested() ? "^C\x1b[J" : "");
        if (typed == nullptr || count <= 0 || is_abandoned_) return std::nullopt;
        std::wstring_view line{typed, static_cast<std::size_t>(count)};
        if (line.ends_with(L'\n')) line.remove_suffix(1);
        if (has_unreadable_ && line.find(unreadable) != std::wstring_view::npos) {
            throw std::invalid_argument{R"(the line is not UTF-8; write other bytes as "\xHH")"};
        }
        return encoded(line);
    }

    void remember(const std::string& line, bool lasting) override {
        HistEvent event{};
        ::history(history_.get(), &event, H_ENTER, line.c_str());
        if (lasting && std::exchange(last_saved_, line) != line) file_.add(line);
    }

  private:
    void configure(EditLine* editor) {
        ::el_set(editor, EL_CLIENTDATA, this);
        ::el_set(editor, EL_EDITOR, "emacs");
        ::el_set(editor, EL_HIST, ::history, history_.get());
        ::el_set(editor, EL_PROMPT, on_label);
        ::el_wset(editor, EL_GETCFN, on_read);
        ::el_wset(editor, EL_ADDFN, L"complete", L"Complete a command or option", on_tab);
        const auto bind = [editor](const char* key, const char* action) {
            ::el_set(editor, EL_BIND, key, action, nullptr);
        };
        bind("^R", "em-inc-search-prev");
        bind("^W", "ed-delete-prev-word");
        bind("\\e[1~", "ed-move-to-beg");
        bind("\\e[3~", "ed-delete-next-char");
        bind("\\e[4~", "ed-move-to-end");
        bind("\\e[1;5C", "em-next-word");
        bind("\\e[1;5D", "ed-prev-word");
        ::el_source(editor, nullptr);  // ~/.editrc, if there is one
        bind("^I", "complete");
        ::el_set(editor, EL_EDITMODE, 1);
        // While a command runs, the terminal would show pasted lines a second time, and cut long ones.
        ::el_set(editor, EL_SETTY, "-x", "-icanon", "-echo", nullptr);
    }

    static edited_lines& of(EditLine* editor) {
        void* self = nullptr;
        ::el_get(editor, EL_CLIENTDATA, &self);
        return *static_cast<edited_lines*>(self);
    }
    static char* on_label(EditLine* editor) { return of(editor).label_.data(); }
    // Exceptions must not pass through libedit.
    static int on_read(EditLine* editor, wchar_t* into) try {
        const auto next = of(editor).next_character();
        *into = next.value_or(L'\0');
        of(editor).is_abandoned_ = !next;
        return next ? 1 : 0;
    } catch (const std::exception&) {
        of(editor).failure_ = std::current_exception();
        return 0;
    }
    static unsigned char on_tab(EditLine* editor, wint_t /*key*/) try {
        return of(editor).complete();
    } catch (const std::exception&) {
        of(editor).failure_ = std::current_exception();
        return CC_EOF;
    }

    [[nodiscard]] std::wstring_view before_cursor() const {
        const LineInfoW* const line = ::el_wline(editor_.get());
        return {line->buffer, line->cursor};
    }

    std::optional<wchar_t> next_character() {
        std::mbstate_t state{};
        while (await_input()) {
            const bool is_first = std::mbsinit(&state) != 0;
            const char byte = keys_->typed_ahead().front();
            wchar_t decoded = 0;
            // NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe with a state of its own
            const auto count = std::mbrtowc(&decoded, &byte, 1, &state);
            if (count != invalid_sequence || is_first) keys_->take();  // else it begins the next character
            if (count == incomplete_sequence) continue;
            if (count != invalid_sequence) return decoded;
            has_unreadable_ = true;
            return unreadable;
        }
        return std::nullopt;
    }

    bool await_input() {
        for (;;) {
            const bool has_hint = keys_->typed_ahead().empty() && draw_hint();
            const auto next = keys_->wait();
            if (next == terminal::event::end) return false;
            if (has_hint) draw("\x1b[K");
            if (next == terminal::event::input) return true;
            if (next == terminal::event::interrupt) return false;
            ::el_resize(editor_.get());
            // After that, libedit takes the screen for empty.
            draw("\r\x1b[J");
            ::el_set(editor_.get(), EL_REFRESH);
        }
    }

    // Only in the first row, where the column of the cursor is certain.
    bool draw_hint() {
        const std::wstring_view line = before_cursor();
        if (line.data() + line.size() != ::el_wline(editor_.get())->lastchar) return false;
        const int width = ::wcswidth(line.data(), line.size());
        const std::size_t used = label_.size() + static_cast<std::size_t>(width) + 1;
        const std::size_t columns = screen_columns();
        if (width < 0 || used >= columns) return false;
        std::string hint = guide_->hint(encoded(line)).substr(0, columns - used);
        if (hint.empty()) return false;
        std::ranges::replace_if(
            hint, [](unsigned char c) { return c > '~'; }, '?');  // one column for each byte
        draw("\x1b[2m" + hint + "\x1b[0m\x1b[" + std::to_string(hint.size()) + "D");
        return true;
    }

    // A user may press Tab a few times before the program reads it. A long paste arrives in pieces, of which one may
    // end
    // with a tab.
    bool is_pasting() {
        constexpr std::size_t most_presses = 8;
        constexpr std::size_t longest_typed = 1000;
        const auto& ahead = keys_->typed_ahead();
        return ahead.size() > most_presses || before_cursor().size() > longest_typed ||
               std::ranges::any_of(ahead, [](char c) { return c != '\t'; });
    }

    // After a tab, libedit draws the whole line again. So it gets all the text that has arrived at once.
    unsigned char insert_pasted() {
        const auto is_text = [](unsigned char c) { return c == '\t' || (c >= ' ' && c != '\x7f'); };
        std::wstring text = L"\t";
        while (keys_->has_more_pasted() && is_text(static_cast<unsigned char>(keys_->typed_ahead().front()))) {
            const auto next = next_character();
            if (!next) break;
            text += *next;
        }
        return ::el_winsertstr(editor_.get(), text.c_str()) == 0 ? CC_REFRESH : CC_ERROR;
    }

    unsigned char complete() {
        if (is_pasting()) return insert_pasted();
        const std::string line = encoded(before_cursor());
        const bool is_text = !typed_line{line}.flaw().empty();
        const completion found = is_text ? completion{.addition = "\t"} : guide_->complete(line);
        if (!found.addition.empty())
            return ::el_insertstr(editor_.get(), found.addition.c_str()) == 0 ? CC_REFRESH : CC_ERROR;
        if (found.candidates.empty()) return CC_ERROR;
        draw(in_columns(found.candidates));
        return CC_REDISPLAY;
    }

    terminal* keys_;
    const command_guide* guide_;
    history_file file_;
    std::unique_ptr<History, void (*)(History*)> history_{::history_init(), ::history_end};
    std::unique_ptr<EditLine, void (*)(EditLine*)> editor_{::el_init("valkeyxx", stdin, stdout, stderr), ::el_end};
    std::string label_;
    std::string last_saved_;
    std::exception_ptr failure_;
    bool has_unreadable_ = false;
    bool is_abandoned_ = false;
};

}  // namespace

std::unique_ptr<line_editor> libedit_editor(terminal& keys, const command_guide& guide) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    const char* const kind = std::getenv("TERM");
    if (::isatty(STDOUT_FILENO) == 0 || kind == nullptr || is_any_of(kind, {"", "dumb", "emacs"})) return nullptr;
    // Containers often set no locale, and libedit would then take only ASCII.
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no client has been created yet
    if (std::setlocale(LC_CTYPE, "C.UTF-8") == nullptr && std::setlocale(LC_CTYPE, "") == nullptr) return nullptr;
    return std::make_unique<edited_lines>(keys, guide);
}

#else

std::unique_ptr<line_editor> libedit_editor(terminal& /*keys*/, const command_guide& /*guide*/) {
    return nullptr;
}

#endif

}  // namespace valkeyxx::cli::prompt
