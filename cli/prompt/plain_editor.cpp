// The prompt without libedit.
#include <cstddef>
#include <stdexcept>

#include "cli/output/text.hpp"
#include "cli/prompt/line_editor.hpp"

namespace valkeyxx::cli::prompt {

namespace {

constexpr std::size_t full_line = 4095;  // bytes; Linux drops the rest

class plain_lines final : public line_editor {
  public:
    explicit plain_lines(terminal& keys) : keys_{&keys} {}

    std::optional<std::string> read(const std::string& label) override {
        write_error(label);
        std::string line;
        while (!line.ends_with('\n')) {
            const auto next = keys_->wait();
            if (next == terminal::event::interrupt || next == terminal::event::end) return std::nullopt;
            if (next == terminal::event::resumed) write_error(label);
            if (next == terminal::event::input) line += keys_->take();
        }
        line.pop_back();
        if (line.size() < full_line) return line;
        throw std::invalid_argument{
            "the terminal cuts lines at 4095 bytes; use valkeyxx -x or valkeyxx pipe for this one"};
    }

  private:
    terminal* keys_;
};

}  // namespace

std::unique_ptr<line_editor> plain_editor(terminal& keys) {
    return std::make_unique<plain_lines>(keys);
}

}  // namespace valkeyxx::cli::prompt
