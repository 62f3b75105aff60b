// The load of the Node.js clients in the benchmark of incidents. ../programs.py describes the arguments and the output.
"use strict";

const { setTimeout: sleep } = require("node:timers/promises");

const TAGS = ["{b}", "{c}", "{a}"]; // one for each shard
const CHANNEL = "news";
const SHARD_CHANNEL = "{b}news";
const SERVICE = "main";
const PACE_MS = 60;
const WORKERS = 6;
const ARRIVAL_MS = 10; // between the requests for the pool
const LONGEST_WAIT_MS = 500; // of a request for a worker
const DEADLINE_MS = 5000;
const CHECK_MS = 2000; // for each interval of keepalive, health checks and topology checks that a client can set

/** In milliseconds. */
function now() {
    const [seconds, nanoseconds] = process.hrtime(); // CLOCK_MONOTONIC
    return seconds * 1e3 + nanoseconds / 1e6;
}

function textOf(time) {
    return (time / 1e3).toFixed(6);
}

function say(...words) {
    process.stdout.write(`${words.join(" ")}\n`); // synchronous for files, and on Linux for pipes
}

function received(channel, payload) {
    say("message", channel, payload, textOf(now()));
}

/** Runs `action`, which gives false for a stale reply, and prints the outcome. True: it was "ok". */
async function record(kind, shard, number, start, action) {
    let outcome;
    try {
        outcome = (await action()) === false ? "stale" : "ok";
    } catch (failure) {
        outcome = `error ${String(failure).replace(/\s+/g, " ")}`;
    }
    say(kind, shard, number, textOf(start), textOf(now()), outcome);
    return outcome === "ok";
}

/** Like record(), and keeps the pace of a caller. */
async function call(kind, shard, number, action) {
    const next = sleep(PACE_MS);
    const isOk = await record(kind, shard, number, now(), action);
    await next;
    return isOk;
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

/** A worker is one open call. The number of a request gives its time of arrival, so a counter is the whole queue. */
function runPool(name, client) {
    const origin = now();
    let next = 0;
    async function work() {
        for (;;) {
            const n = next++;
            const start = origin + n * ARRIVAL_MS;
            const shard = n % TAGS.length;
            const [kind, suffix] = n % 2 === 0 ? ["push", "list"] : ["set", "value"];
            const early = start - now();
            if (early > 0) await sleep(early);
            await record(kind, shard, n, start, () => {
                if (now() > start + LONGEST_WAIT_MS) throw new Error("no worker was free");
                return client[kind](`${TAGS[shard]}${name}:${suffix}`, `${n}`);
            });
        }
    }
    for (let worker = 0; worker < WORKERS; ++worker) work();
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
    const hasPool = words.length === 4 && words[3] === "pool";
    if ((words.length !== 3 && !hasPool) || !modes.includes(words[1])) {
        console.error(`arguments: --describe, or NAME ${modes.join("|")} HOST:PORT,... [pool]`);
        process.exit(2);
    }
    // A promise that a client makes for itself, as when it subscribes again, can be caught nowhere else.
    process.on("unhandledRejection", (failure) => console.error("unhandled rejection:", failure));
    const [name, mode, addresses] = words;
    open(mode, addresses.split(",").map(readAddress)).then(
        (client) => (hasPool ? runPool : runCallers)(name, client),
        (failure) => {
            console.error("cannot start:", failure);
            process.exit(1);
        }
    );
}

module.exports = { CHANNEL, CHECK_MS, DEADLINE_MS, SERVICE, SHARD_CHANNEL, main, received };
