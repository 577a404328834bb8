import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { empty, integer, OlderRelease, rpc } from '@kiwi/rpc';
import { passwordChange } from '@kiwi/state-machine';
import { compareSettings } from '../server/compare-settings.ts';
import { MemoryNodes } from '../../testing/memory-nodes.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';

let nodes: MemoryNodes;
const open: RespClient[] = [];

const serverOf = (node: number) => nodes.servers[node - 1] as MemoryServer;
const sessionsOf = (node: number) => serverOf(node).redis.context.sessions;
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });

async function connect(node: number, name = `at${node}`, server = serverOf(node)) {
  const client = await server.connect();
  open.push(client);
  const run = async (line: string) => plainReply(await client.command(...line.split(' ')));
  const pipeline = async (...lines: string[]) =>
    (await client.pipeline(lines.map((line) => line.split(' ')))).map(plainReply);
  const names = async (line = 'CLIENT LIST') =>
    [...(((await run(line)) as string).match(/(?<= name=)\S*/g) ?? [])].sort();
  await run(`CLIENT SETNAME ${name}`);
  const id = Number(await run('CLIENT ID'));
  const session = () => server.redis.context.sessions.get(id);
  return {
    run,
    pipeline,
    names,
    id,
    session,
    next: async () => plainReply(await client.receive()),
  };
}

const connectAll = () => Promise.all([connect(1), connect(2), connect(3)]);

async function passSeconds(count: number): Promise<void> {
  for (let second = 0; second < count; second++) {
    for (const node of [1, 2, 3]) sessionsOf(node).tick();
    await nodes.settle();
  }
}

beforeAll(async () => void (nodes = await MemoryNodes.start()));
afterAll(() => nodes.stop());
afterEach(async () => {
  nodes.down.clear();
  for (const { settings } of nodes.servers)
    Object.assign(settings, { mode: 'proxy', readonlyMaxAgeMs: 0 });
  await Promise.all(open.splice(0).map((client) => client.close()));
  await until(() => [1, 2, 3].every((node) => sessionsOf(node).size === 0));
});

it.each([1, 3])("BullMQ's getWorkers finds all workers on %d nodes", async (count) => {
  const alone = count === 1 ? await MemoryServer.start() : undefined;
  const workers = ['bull:am9icw==', 'bull:am9icw==:w:second'];
  for (const [i, name] of workers.entries()) {
    const worker = await connect(i + 2, name, alone);
    worker.run('BZPOPMIN bull:jobs:marker 5').catch(() => undefined);
  }
  expect(await (await connect(1, '', alone)).names()).toEqual(['', ...workers]);
  await alone?.stop();
});

describe('CLIENT LIST', () => {
  const all = ['at1', 'at2', 'at3'];

  it('shows all clients with unique ids, in order with other replies', async () => {
    const [a, b, c] = await connectAll();
    expect(new Set([a.id, b.id, c.id]).size).toBe(3);
    expect(await b.names()).toEqual(all);
    const lines = expect.stringMatching(`^id=${c.id} .*\nid=${a.id} .*\n$`);
    expect(await a.pipeline('SET k v', `CLIENT LIST ID ${c.id} ${a.id}`, 'GET k')).toEqual([
      'OK',
      lines,
      'v',
    ]);
  });

  it.each(['proxy', 'redirect'] as const)('gives a cluster client each once: %s', async (mode) => {
    for (const { settings } of nodes.servers) settings.mode = mode;
    const lists = [];
    for (const client of await connectAll()) {
      if (client.session()?.context.coordinator.isLeader === false) await client.run('READONLY');
      lists.push(await client.names());
    }
    expect(lists.flat().sort()).toEqual(all);
  });

  it('is complete for a plain client that has asked for older reads', async () => {
    for (const { settings } of nodes.servers) Object.assign(settings, { readonlyMaxAgeMs: 100 });
    for (const client of await connectAll()) {
      await client.run('READONLY');
      expect(await client.names()).toEqual(all);
    }
  });

  it('works without a node that is down', async () => {
    const [a] = await connectAll();
    nodes.down.add('3');
    expect(await a.names()).toEqual(['at1', 'at2']);
  });
});

it('CLIENT SCOPE NODE addresses one node until RESET, also in MULTI', async () => {
  const [a, b] = await connectAll();
  expect(await a.run('CLIENT SCOPE shard')).toEqual(error(/must be NODE or CLUSTER/));
  await a.run('CLIENT SCOPE NODE');
  expect(await a.names()).toEqual(['at1']);
  expect((await a.pipeline('MULTI', `CLIENT KILL ID ${b.id}`, 'EXEC'))[2]).toEqual([0]);
  await a.run('RESET');
  expect(await a.run(`CLIENT KILL ID ${b.id}`)).toBe(1);
});

it.each(['GET long', 'GETDEL long'])('a transaction with %s reaches other nodes', async (read) => {
  const [a, b, c] = await connectAll();
  const long = '\xff'.repeat(5_000_000);
  await a.run(`SET long ${long}`);
  const queued = ['CLIENT PAUSE 1 WRITE', read, `CLIENT LIST ID ${b.id}`, `CLIENT KILL ID ${c.id}`];
  const [results, pong] = (await a.pipeline('MULTI', ...queued, 'EXEC', 'PING')).slice(-2);
  expect((results as unknown[]).map((one) => one === long || one)).toEqual([
    'OK',
    true,
    expect.stringContaining('name=at2'),
    1,
  ]);
  expect(pong).toBe('PONG');
});

it('a transaction has a limit of questions', async () => {
  const lists = Array<string>(101).fill('CLIENT LIST TYPE pubsub');
  const replies = await (await connect(1)).pipeline('MULTI', ...lists, 'EXEC');
  expect(replies.at(-1)).toEqual([...Array<string>(100).fill(''), error(/up to 100 times/)]);
});

it('a change that has missed a node is no success', async () => {
  const [a, , c] = await connectAll();
  nodes.down.add('3');
  for (const line of ['KILL TYPE normal', 'PAUSE 9000 WRITE', 'UNPAUSE', `UNBLOCK ${c.id}`]) {
    expect(await a.run(`CLIENT ${line}`)).toEqual(
      error(/^INDETERMINATE No answer came from node 3/),
    );
  }
  expect(await a.run(`CLIENT TRACKING ON REDIRECT ${c.id}`)).toEqual(error(/^CLUSTERDOWN/));
  expect(await a.run('CLIENT GETREDIR')).toBe(-1);
});

it('a node that lacks a call counts as one of the previous release', async () => {
  const call = rpc('countApples', empty, integer);
  for (const node of [1, 2]) sessionsOf(node).processes.serve(call, () => 7);
  const { answers, missing } = await serverOf(1).redis.context.sessions.processes.gather(
    call,
    null,
  );
  expect(answers.map(({ response }) => response)).toEqual([7, 7]);
  expect(missing.map(({ error }) => error)).toEqual([expect.any(OlderRelease)]);
});

it('MONITOR reaches a node that returns, and costs nothing after its end', async () => {
  const [a, , c] = await connectAll();
  nodes.down.add('3');
  expect(await a.run('MONITOR')).toBe('OK');
  nodes.down.clear();
  await passSeconds(1);
  await c.run('ECHO back');
  expect(await a.next()).toContain('"ECHO" "back"');
  await a.run('RESET');
  await passSeconds(2);
  expect([1, 2, 3].filter((node) => sessionsOf(node).monitors.isActive)).toEqual([]);
});

it('lines for a monitor at another node count as output, and leave the data their room', async () => {
  await (await connect(1)).run('MONITOR');
  const { memory, sessions } = serverOf(2).redis.context;
  const before = memory.figures();
  sessions.monitors.show('client', 0, ['ECHO', 'x'.repeat(100_000)]);
  const after = memory.figures();
  expect(after.clientStateBytes).toBe(before.clientStateBytes);
  expect(after.clientBytes - before.clientBytes).toBeGreaterThan(100_000);
});

it('each node counts the subscribed names of the others towards their limit', async () => {
  const { run } = await connect(1);
  const { census } = serverOf(2).redis.context.pubsub;
  await run('SUBSCRIBE news');
  await until(() => census.loggedBytes === 20);
  await run('UNSUBSCRIBE news');
  await until(() => census.loggedBytes === 0);
});

it.each(['noeviction', 'allkeys-lru'])('OBJECT IDLETIME counts all reads: %s', async (policy) => {
  const [a, b, c] = await connectAll();
  for (const { run } of [a, b, c]) await run(`CONFIG SET maxmemory-policy ${policy}`);
  await a.run('SET idle v');
  await nodes.settle();
  for (const { redis } of nodes.servers)
    redis.context.keyspace.databases[0]?.accesses.setIdleMs('idle', 500_000);
  expect(await a.run('OBJECT IDLETIME idle')).toBeGreaterThan(400);
  await b.run('GET idle');
  const replies = await a.pipeline('SET k v', 'OBJECT IDLETIME idle', 'OBJECT IDLETIME none');
  expect(replies).toEqual(['OK', expect.closeTo(0, -2), null]);
  nodes.down.add('1');
  expect(await c.run('OBJECT IDLETIME idle')).toBeLessThan(50);
});

describe('a REDIRECT to another node', () => {
  async function redirected() {
    const [reader, target, writer] = await connectAll();
    await target.run('SUBSCRIBE __redis__:invalidate');
    expect(await reader.run(`CLIENT TRACKING ON BCAST REDIRECT ${target.id}`)).toBe('OK');
    return { reader, target, writer };
  }

  it('needs a client that exists', async () => {
    const [a, b] = await connectAll();
    expect(await a.run(`CLIENT TRACKING ON REDIRECT ${b.id + 1e9}`)).toEqual(error(/not exist/));
  });

  it('outlasts idle times, and carries any bytes', async () => {
    const { target, writer } = await redirected();
    await passSeconds(10);
    await writer.run('SET \xff\0" v');
    expect(await target.next()).toEqual(['message', '__redis__:invalidate', ['\xff\0"']]);
  });

  it('disconnects its target when an invalidation is lost', async () => {
    const { reader, target, writer } = await redirected();
    nodes.down.add('2');
    await writer.run('SET k v');
    await until(() => reader.session()?.tracking?.isRedirectionBroken === true);
    nodes.down.clear();
    await passSeconds(4);
    expect(target.session()).toBeUndefined();
  });

  it('disconnects its target when too many invalidations wait', async () => {
    const { reader, target } = await redirected();
    const keys = ['k'.repeat(2 ** 20)];
    for (let i = 0; i < 33; i++) reader.session()?.tracking?.invalidate(keys);
    expect(sessionsOf(1).relayedBytes).toBe(0);
    await until(() => target.session() === undefined);
  });

  it('leaves its target alone after the tracking has ended', async () => {
    const { reader, target } = await redirected();
    await reader.run('CLIENT TRACKING OFF');
    await passSeconds(10);
    expect(await target.run('PING')).toEqual(['pong', '']);
  });
});

describe('CONFIG SET requirepass', () => {
  const passwords = () => nodes.servers.map(({ settings }) => settings.requirepass);
  const accepts = async (password: string) => {
    await nodes.settle();
    return nodes.servers.map(({ redis }) => {
      const user = redis.context.access.defaultUser;
      return !user.isOpen && user.accepts(password);
    });
  };
  afterEach(async () => {
    for (const { settings } of nodes.servers) settings.requirepass = '';
    await serverOf(1).redis.context.parameters.log.change([passwordChange(null)]);
    await nodes.settle();
  });

  it.each(['requirepass p', 'timeout 0 REQUIREPASS p'])('closes all nodes: %s', async (words) => {
    const { pipeline } = await connect(2);
    expect(await pipeline(`CONFIG SET ${words}`, 'PING')).toEqual(['OK', 'PONG']);
    expect(passwords()).toEqual(['p', 'p', 'p']);
    const replies = await pipeline('MULTI', `CONFIG SET ${words}2`, 'PING', 'EXEC');
    expect(replies.at(-1)).toEqual(['OK', 'PONG']);
    expect(passwords()).toEqual(['p2', 'p2', 'p2']);
    expect(await accepts('p2')).toEqual([true, true, true]);
    expect(await accepts('p')).toEqual([false, false, false]);
  });

  it('says that it is in force if its transaction may ask no more', async () => {
    const lists = Array<string>(100).fill('CLIENT LIST TYPE pubsub');
    const { pipeline } = await connect(1);
    const replies = await pipeline('MULTI', ...lists, 'CONFIG SET requirepass p', 'EXEC');
    expect(replies.flat().at(-1)).toEqual(error(/^INDETERMINATE Only the cluster-wide/));
    expect(await accepts('p')).toEqual([true, true, true]);
  });

  it('needs no answer of each node', async () => {
    const { run } = await connect(1);
    nodes.down.add('3');
    expect(await run('CONFIG SET requirepass p')).toBe('OK');
    expect(await accepts('p')).toEqual([true, true, true]);
  });

  it('changes all nodes even after CLIENT SCOPE NODE', async () => {
    await (await connect(1)).pipeline('CLIENT SCOPE NODE', 'CONFIG SET requirepass p');
    expect(await accepts('p')).toEqual([true, true, true]);
  });
});

describe('a limit for clients', () => {
  const limits = () => nodes.servers.map(({ settings }) => settings.outputLimits.pubsub.hardBytes);
  const set = async (bytes: number) => {
    const client = await serverOf(1).connect();
    open.push(client);
    const words = ['CONFIG', 'SET', 'client-output-buffer-limit', `pubsub ${bytes} 0 0`];
    return plainReply(await client.command(...words));
  };

  it('applies at every node', async () => {
    expect([await set(1e9), limits()]).toEqual(['OK', [1e9, 1e9, 1e9]]);
  });

  it('names a running node that has missed it, and the comparison finds that node', async () => {
    await set(1e9);
    const { handlers } = sessionsOf(3).processes;
    const failing = jest.spyOn(handlers, 'answer').mockRejectedValue(new Error('it is busy'));
    expect(await set(2e9)).toEqual(error(/^INDETERMINATE .*node 3/));
    failing.mockRestore();
    expect((await compareSettings(serverOf(2).redis.context)).differing).toEqual([
      { parameter: 'client-output-buffer-limit', groups: [[1, 2], [3]] },
    ]);
  });
});

it.each([
  ['loglevel warning', /reads log.level only when it starts/],
  ['hz 100', /no effect in Kiwi/],
  ['repl-timeout 5', /no effect in Kiwi/],
])('CONFIG SET %s says why it fails', async (words, reason) => {
  expect(await (await connect(1)).run(`CONFIG SET ${words}`)).toEqual(error(reason));
});
