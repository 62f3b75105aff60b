// The load of the Node.js clients in the benchmark of incidents. ../programs.py describes the arguments and the output.
"use strict";

const { setTimeout: sleep } = require("node:timers/promises");

const TAGS = ["{b}", "{c}", "{a}"]; // one for each shard
const CHANNEL = "news";
const SHARD_CHANNEL = "{b}news";
const SERVICE = "main";
const PACE_MS = 60;
const DEADLINE_MS = 5000;
const CHECK_MS = 2000; // for each interval of keepalive, health checks and topology checks that a client can set

function now() {
    const [seconds, nanoseconds] = process.hrtime(); // CLOCK_MONOTONIC
    return (seconds + nanoseconds / 1e9).toFixed(6);
}

function say(...words) {
    process.stdout.write(`${words.join(" ")}\n`); // synchronous for files, and on Linux for pipes
}

function received(channel, payload) {
    say("message", channel, payload, now());
}

/** Runs `action`, which gives false for a stale reply, prints the outcome, and keeps the pace. True: it was "ok". */
async function call(kind, shard, number, action) {
    const start = now();
    const next = sleep(PACE_MS);
    let outcome;
    try {
        outcome = (await action()) === false ? "stale" : "ok";
    } catch (failure) {
        outcome = `error ${String(failure).replace(/\s+/g, " ")}`;
    }
    say(kind, shard, number, start, now(), outcome);
    await next;
    return outcome === "ok";
}

async function push(client, shard, prefix) {
    for (let n = 0; ; ++n) await call("push", shard, n, () => client.push(`${prefix}:list`, `${n}`));
}

async function setAndGet(client, shard, prefix) {
    const key = `${prefix}:value`;
    for (let n = 0; ; ++n) {
        const isWritten = await call("set", shard, n, () => client.set(key, `${n}`));
        await call("get", shard, n, async () => (await client.get(key)) === `${n}` || !isWritten);
    }
}

async function runCallers(name, client) {
    for (const [shard, tag] of TAGS.entries()) {
        for (const caller of [push, setAndGet]) {
            caller(client, shard, tag + name);
            await sleep(PACE_MS / 6);
        }
    }
}

function readAddress(address) {
    const colon = address.lastIndexOf(":");
    return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

/**
 * Does what the command line asks for. `open(mode, addresses)` subscribes, and gives an object with the asynchronous
 * functions push(key, value), set(key, value) and get(key).
 */
function main({ version, settings, modes, open }) {
    const words = process.argv.slice(2);
    if (words.length === 1 && words[0] === "--describe") {
        say(version);
        say(settings);
        return;
    }
    if (words.length !== 3 || !modes.includes(words[1])) {
        console.error(`arguments: --describe, or NAME ${modes.join("|")} HOST:PORT,...`);
        process.exit(2);
    }
    // A promise that a client makes for itself, as when it subscribes again, can be caught nowhere else.
    process.on("unhandledRejection", (failure) => console.error("unhandled rejection:", failure));
    const [name, mode, addresses] = words;
    open(mode, addresses.split(",").map(readAddress)).then(
        (client) => runCallers(name, client),
        (failure) => {
            console.error("cannot start:", failure);
            process.exit(1);
        }
    );
}

module.exports = { CHANNEL, CHECK_MS, DEADLINE_MS, SERVICE, SHARD_CHANNEL, main, received };
