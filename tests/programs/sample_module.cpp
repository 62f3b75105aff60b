// A server module whose commands count their runs. SAMPLE.NEXT has the flag `readonly` although each run changes the
// module's state, as a cursor of a search does. The declarations follow https://valkey.io/topics/modules-api-ref.
namespace {

struct context {
    int (*find_function)(const char* name, void* into);
};
using handler = int (*)(context*, void** arguments, int count);

int (*reply_with_integer)(context*, long long) = nullptr;
int (*asks_for_keys)(context*) = nullptr;
void (*name_key)(context*, int position) = nullptr;

template <int Counter>
int count_run(context* c, void** /*arguments*/, int /*count*/) {
    static long long runs = 0;
    return reply_with_integer(c, ++runs);
}

// Only COMMAND GETKEYS tells where its key is.
int run_with_hidden_key(context* c, void** arguments, int count) {
    if (asks_for_keys(c) == 0) return count_run<2>(c, arguments, count);
    name_key(c, 1);
    return 0;
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): the name that servers look for
extern "C" [[gnu::visibility("default")]] int RedisModule_OnLoad(void* loading, void** /*arguments*/, int /*count*/) {
    auto* const c = static_cast<context*>(loading);
    void (*describe)(context*, const char* name, int version, int api_version) = nullptr;
    int (*add)(context*, const char* name, handler, const char* flags, int first_key, int last_key, int step) = nullptr;
    if (c->find_function("RedisModule_SetModuleAttribs", static_cast<void*>(&describe)) != 0 ||
        c->find_function("RedisModule_CreateCommand", static_cast<void*>(&add)) != 0 ||
        c->find_function("RedisModule_IsKeysPositionRequest", static_cast<void*>(&asks_for_keys)) != 0 ||
        c->find_function("RedisModule_KeyAtPos", static_cast<void*>(&name_key)) != 0 ||
        c->find_function("RedisModule_ReplyWithLongLong", static_cast<void*>(&reply_with_integer)) != 0) {
        return 1;
    }
    describe(c, "sample", 1, 1);
    return add(c, "sample.next", count_run<0>, "readonly", 1, 1, 1) |
           add(c, "sample.add", count_run<1>, "write deny-oom", 1, 1, 1) |
           add(c, "sample.movable", run_with_hidden_key, "write deny-oom getkeys-api", 0, 0, 0);
}
