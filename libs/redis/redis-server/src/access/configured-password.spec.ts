import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { realClock, silentLogger } from '@kiwi/kernel';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';
import type { MemoryServerOptions } from '../testing/memory-server.ts';
import { ConfiguredPassword } from './configured-password.ts';

let server: MemoryServer;
let client: RespClient;
let aclText = '';

async function start(options: MemoryServerOptions = {}): Promise<void> {
  const userFile = { read: () => aclText, write: (text: string) => void (aclText = text) };
  server = await MemoryServer.start({ userFile, ...options });
  client = await server.connect();
}

afterEach(async () => {
  aclText = '';
  await client.close();
  await server.stop();
});

const ask = async (line: string) => plainReply(await client.command(...line.split(' ')));
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const clusterDefault = () => server.redis.context.coordinator.stateMachine.users.default;
/** The valid passwords, or `open`. */
const valid = (user = clusterDefault()) =>
  user.isOpen ? 'open' : ['a', 'b', 'c', 'd'].filter((one) => user.accepts(one)).join(' ');

/** Another node of the cluster, with its record. It starts with the given `requirepass`. */
function nodeOf({ text = null as string | null, isLeader = true } = {}) {
  const read = (): string => {
    if (text === null) throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
    return text;
  };
  const create = (requirepass: string) => {
    const { parameters, access } = server.redis.context;
    return new ConfiguredPassword({
      settings: { requirepass },
      clusterDefault,
      log: parameters.log,
      catchUp: () => access.catchUp.run(),
      isLeader: () => isLeader,
      record: { read, write: (written) => (text = written) },
      logger: silentLogger,
      clock: { ...realClock, schedule: (_, task) => realClock.schedule(0, task) },
      onSettled: () => undefined,
    });
  };
  const startWith = async (requirepass: string) => {
    const password = create(requirepass);
    await password.start();
    return valid(password.applyTo(clusterDefault()));
  };
  return { create, startWith };
}

describe('A configured requirepass', () => {
  beforeEach(() => start());

  it('closes its node before the log has it', () => {
    expect(valid(nodeOf({ isLeader: false }).create('a').applyTo(clusterDefault()))).toBe('a');
    expect(valid()).toBe('open');
  });

  it('replaces the passwords when it is added or edited, and only then', async () => {
    const { startWith } = nodeOf();
    await startWith('');
    await ask('ACL SETUSER default >d');
    expect(await startWith('a')).toBe('a');
    await ask('ACL SETUSER default resetpass >b');
    expect(await startWith('a')).toBe('b');
    expect(await startWith('c')).toBe('c');
    expect(await startWith('a')).toBe('a');
  });

  it('counts once in a rolling restart', async () => {
    const one = nodeOf();
    const two = nodeOf();
    for (const node of [one, two]) await node.startWith('a');
    await one.startWith('b');
    await ask('ACL SETUSER default >c');
    expect(await two.startWith('b')).toBe('b c');
  });

  it('brings no revoked password back from a new node, nor from a late edit', async () => {
    const late = nodeOf();
    await late.startWith('a');
    await ask('ACL SETUSER default resetpass >b');
    await ask('CONFIG SET requirepass c');
    for (const password of ['a', 'b', 'd']) expect(await nodeOf().startWith(password)).toBe('c');
    expect(await late.startWith('b')).toBe('c');
  });

  it('stays valid when it is removed, and is no edit when it returns', async () => {
    const { startWith } = nodeOf();
    await startWith('a');
    await ask('ACL SETUSER default >b');
    expect(await startWith('')).toBe('a b');
    expect(await startWith('a')).toBe('a b');
  });

  it('closes an open cluster at the start of any node', async () => {
    const { startWith } = nodeOf({ isLeader: false });
    expect(await startWith('a')).toBe('a');
    await ask('ACL SETUSER default nopass');
    expect(await startWith('a')).toBe('a');
  });

  it('of the leader joins the other passwords if the log has none yet', async () => {
    await ask('ACL SETUSER default >d');
    expect(await nodeOf({ isLeader: false }).startWith('b')).toBe('d');
    expect(await nodeOf().startWith('a')).toBe('a d');
  });

  it('replaces the passwords of restored data', async () => {
    await nodeOf().startWith('a');
    expect(await nodeOf({ text: '' }).startWith('')).toBe('a');
    expect(await nodeOf({ text: '' }).startWith('b')).toBe('b');
  });
});

describe('The passwords of default', () => {
  beforeEach(async () => {
    await start({ settings: { requirepass: 'a' } });
    await ask('AUTH a');
  });

  it('are those of the latest decision', async () => {
    expect(await ask('ACL SETUSER default resetpass >b')).toBe('OK');
    expect(await ask('AUTH a')).toEqual(error(/^WRONGPASS/));
    expect(await ask('CONFIG SET timeout 5 requirepass c')).toBe('OK');
    expect([valid(), await ask('CONFIG GET requirepass')]).toEqual(['c', ['requirepass', 'c']]);
    expect(await ask('CONFIG SET requirepass d timeout x')).toEqual(error(/^ERR/));
    expect(valid()).toBe('c');
    for (const line of ['MULTI', 'CONFIG SET requirepass d', 'ACL SETUSER default >a'])
      await ask(line);
    expect([await ask('EXEC'), valid()]).toEqual([['OK', 'OK'], 'a d']);
  });

  it.each([
    ['user other on nopass', 'a b'],
    ['user default on nopass ~* +@all', 'a b'],
    ['user default on >c ~* +@all', 'c'],
  ])('after ACL LOAD of "%s" are "%s"', async (text, passwords) => {
    await ask('ACL SETUSER default >b');
    aclText = text;
    expect([await ask('ACL LOAD'), valid()]).toEqual(['OK', passwords]);
  });
});

it('A cluster without a secret sets no password', async () => {
  await start({ lacksSecret: true });
  aclText = 'user other on >a';
  const hash = '0'.repeat(64);
  const lines = [
    'ACL SETUSER u >a',
    `ACL SETUSER u #${hash}`,
    'ACL LOAD',
    'CONFIG SET requirepass a',
  ];
  const refusal = error(/^ERR .*KIWI_CLUSTER_SECRET/);
  for (const line of lines) expect(await ask(line)).toEqual(refusal);
  for (const line of ['MULTI', ...lines]) await ask(line);
  expect(await ask('EXEC')).toEqual(lines.map(() => refusal));
  expect([valid(), await ask('ACL USERS')]).toEqual(['open', ['default']]);
  expect(await ask('ACL SETUSER u on nopass')).toBe('OK');
  expect(await ask('CONFIG SET requirepass ')).toBe('OK');
});
