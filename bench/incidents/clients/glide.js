// Valkey GLIDE in the benchmark of incidents. It has no mode for Sentinel. It subscribes again by itself.
"use strict";

const path = require("node:path");
const glide = require("@valkey/valkey-glide");
const load = require("./load.js");

const TOPOLOGY_CHECK_S = load.CHECK_MS / 1000;

function connect(mode, addresses) {
    const advancedConfiguration = { pubsubReconciliationIntervalMs: load.CHECK_MS };
    const common = { addresses, requestTimeout: load.DEADLINE_MS, advancedConfiguration };
    const callback = (message) => load.received(message.channel, message.message);
    if (mode === "single") {
        const { Exact } = glide.GlideClientConfiguration.PubSubChannelModes;
        const channelsAndPatterns = { [Exact]: new Set([load.CHANNEL]) };
        return glide.GlideClient.createClient({ ...common, pubsubSubscriptions: { channelsAndPatterns, callback } });
    }
    const { Exact, Sharded } = glide.GlideClusterClientConfiguration.PubSubChannelModes;
    const channelsAndPatterns = { [Exact]: new Set([load.CHANNEL]), [Sharded]: new Set([load.SHARD_CHANNEL]) };
    return glide.GlideClusterClient.createClient({
        ...common,
        periodicChecks: { duration_in_sec: TOPOLOGY_CHECK_S },
        pubsubSubscriptions: { channelsAndPatterns, callback },
    });
}

async function open(mode, addresses) {
    glide.Logger.init("off"); // the standard output is for the lines of the load
    let current = connect(mode, addresses); // a promise of the client, or null if the next call has to make one
    await current;

    // After a ClosingError, GLIDE's examples make a new client. The call that met the error is not repeated.
    async function use(action) {
        if (current === null) current = connect(mode, addresses);
        const used = current;
        let client = null;
        try {
            client = await used;
            return await action(client);
        } catch (failure) {
            if (current === used && (client === null || failure instanceof glide.ClosingError)) {
                current = null;
                if (client !== null) client.close();
            }
            throw failure;
        }
    }

    return {
        push: (key, value) => use((client) => client.rpush(key, [value])),
        set: (key, value) => use((client) => client.set(key, value)),
        get: (key) => use((client) => client.get(key)),
    };
}

load.main({
    // The package does not export its package.json.
    version: require(path.join(path.dirname(require.resolve("@valkey/valkey-glide")), "..", "package.json")).version,
    settings:
        `requestTimeout=${load.DEADLINE_MS}, pubsubReconciliationIntervalMs=${load.CHECK_MS}, ` +
        "a new client after a ClosingError; " +
        `cluster: periodicChecks.duration_in_sec=${TOPOLOGY_CHECK_S}`,
    modes: ["cluster", "single"],
    open,
});
