// A user's program with Kiwi inside. It fails if Kiwi changes the process, takes settings from it,
// or leaves something behind.
const assert = require('node:assert/strict');
const { readdirSync } = require('node:fs');
const { Redis } = require('ioredis');

process.env.KIWI_REQUIREPASS = 'of-the-host';
process.umask(0o022);

const stateOfProcess = () => ({
  umask: process.umask(0o022),
  title: process.title,
  env: { ...process.env },
  listeners: process.eventNames().map((name) => [name, process.listenerCount(name)]),
  files: readdirSync('.'),
});

async function use({ url }) {
  const redis = new Redis(url, { retryStrategy: null });
  assert.equal(await redis.set('key', 'value'), 'OK');
  // This client stays connected and waits, which must not keep the node from closing.
  redis.blpop('nothing', 0).catch(() => undefined);
}

async function runNodes(before) {
  const { startCluster, startKiwi } = require('kiwi');
  const [kiwi, cluster] = await Promise.all([startKiwi(), startCluster()]);
  await Promise.all([use(kiwi), use(cluster)]);
  assert.deepEqual(stateOfProcess(), before);
  await cluster.kill(2);
  await cluster.restart(2);
  await cluster.isolate(3);
  await Promise.all([kiwi.close(), cluster.close()]);
}

async function main() {
  const before = stateOfProcess();
  await runNodes(before);
  assert.deepEqual(stateOfProcess(), before);
}

void main();
