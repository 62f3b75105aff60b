// What a message or event means to a channel_watch.
#pragma once

#include <valkeyxx/subscriber.hpp>

namespace valkeyxx::patterns {

/// Returns whether the wait ends. Replaces a shard channel that is refused, as it is before version 7.
inline bool take_wake_up(basic_subscriber& feed, const message& m) {
    if (m.what == message_kind::refused && m.kind == channel_kind::shard) {
        feed.sunsubscribe();
        feed.subscribe(m.channel);
    }
    return m.what != message_kind::refused && m.what != message_kind::unsubscribed && m.what != message_kind::gap_began;
}

}  // namespace valkeyxx::patterns
