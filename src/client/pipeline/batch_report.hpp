// Reports a pipeline to an observer that wants the starts of commands. Stands between a batch and its owner, so that
// pipelines of other clients do nothing for it.
#pragma once

#include <cstddef>
#include <new>

#include "client/engine/engine.hpp"
#include "client/pipeline/batch.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::detail {

/// Deletes itself at the end of the pipeline.
class batch_report final : public batch::owner {
  public:
    /// Reports the start. Returns nullptr if there is no memory: then the commands are reported without their pipeline.
    static batch_report* begin(const clients::engine& e, batch::owner& whose, std::size_t commands) noexcept {
        auto* const made = new (std::nothrow) batch_report{e, whose};
        if (made == nullptr) return nullptr;
        made->started_ =
            e.report().tell(&observer::pipeline_started, {.commands = commands, .database = e.settings().database});
        return made;
    }

    [[nodiscard]] void* started() const noexcept { return started_; }

    void batch_done() noexcept override {
        batch::owner& whose = whose_;
        engine_.report().tell(&observer::pipeline_ended, started_);
        delete this;
        whose.batch_done();
    }

  private:
    batch_report(const clients::engine& e, batch::owner& whose) noexcept : engine_{e}, whose_{whose} {}
    ~batch_report() = default;

    const clients::engine& engine_;
    batch::owner& whose_;
    void* started_ = nullptr;
};

}  // namespace valkeyxx::detail
