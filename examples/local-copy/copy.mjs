import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Keeps the strings of a feed's prefix in a Map, for ever. It calls `show` with the Map whenever
 * that is complete, and never in the middle of a transaction.
 */
export async function keepCopy(client, feed, show) {
  for (;;) {
    try {
      await follow(client, feed, show);
    } catch (error) {
      // A new snapshot is the answer to -TRIMMED, and is never wrong after another error.
      console.error(error.message);
      await sleep(1000);
    }
  }
}

/** Returns after a `reset`, which has replaced all keys. */
async function follow(client, feed, show) {
  const stream = `__feed__:${feed}`;
  const info = async () => fieldsOf(await client.call('FEED', 'INFO', feed));
  const start = await info();
  const copy = await scan(client, start.prefix);
  // Keys have changed during the scan. The records up to here repair that.
  const { position: end } = await info();
  let { position } = start;
  let isComplete = false;
  let step = [];

  for (;;) {
    // After a lost connection, ioredis sends the command again with the same position.
    const records = isComplete
      ? ((await client.xread('COUNT', 500, 'BLOCK', 5000, 'STREAMS', stream, position))?.[0][1] ??
        [])
      : await client.xrange(stream, `(${position}`, end, 'COUNT', 500);
    if (!isComplete && records.length === 0) {
      isComplete = true;
      show(copy);
    }
    for (const [id, fields] of records) {
      const record = fieldsOf(fields);
      if (record.op === 'reset') return;
      position = id;
      step.push([record.key, await valueOf(client, record)]);
      if (record.rest !== '0') continue;
      for (const [key, value] of step) put(copy, key, value);
      step = [];
      if (isComplete) show(copy);
    }
  }
}

async function scan(client, prefix) {
  const copy = new Map();
  const match = `${prefix.replace(/[*?[\\]/g, '\\$&')}*`;
  for await (const keys of client.scanStream({ match, count: 500 })) {
    const values = keys.length === 0 ? [] : await client.mget(keys);
    keys.forEach((key, i) => put(copy, key, values[i]));
  }
  return copy;
}

/** A record has no value if that is long. Reading the key may give a newer one. */
async function valueOf(client, { op, key, type, value }) {
  if (op !== 'set' || type !== 'string') return null;
  return value ?? (await client.mget(key))[0];
}

function put(copy, key, value) {
  if (value === null) copy.delete(key);
  else copy.set(key, value);
}

/** Turns names and values, which alternate, into an object. */
function fieldsOf(items) {
  return Object.fromEntries(
    items.flatMap((name, i) => (i % 2 === 0 ? [[name, items[i + 1]]] : [])),
  );
}
