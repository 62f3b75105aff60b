#include "client/engine/requests/node_queries.hpp"

#include "client/engine/engine.hpp"
#include "routing/question_memory.hpp"

namespace valkeyxx::clients {

bool node_queries::withholds(const request& question, routing::node_id node) const {
    const command_id what = question.facts().info->id;
    if (!routing::is_optional_question(what)) return false;
    const node_connect_state& known = engine_.connect_state_of(node);
    return (known.may_be_proxy == true && known.words.is_strict()) || known.questions.withholds(what, io::clock::now());
}

}  // namespace valkeyxx::clients
