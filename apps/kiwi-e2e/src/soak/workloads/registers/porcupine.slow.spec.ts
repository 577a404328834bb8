import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ReplyDecoder } from '@kiwi/resp-protocol/testing';
import type { Reply } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { buildMsMax } from '../../../harness/builds.ts';
import { History } from './history.ts';
import type { Operation, Request } from './history.ts';
import { Porcupine } from './porcupine.ts';

const broken = 'the connection breaks';

/** A request, and its reply as on the wire. A plain word is a bulk string. */
type Step = readonly [kind: Request['kind'], written: string, reply: string];

function answer(text: string): Promise<Reply> {
  const decoder = new ReplyDecoder();
  decoder.feed(Buffer.from(/^\w/.test(text) ? `$${text.length}\r\n${text}\r\n` : `${text}\r\n`));
  const reply = text === broken ? null : decoder.next();
  return reply === null ? Promise.reject(new Error(text)) : Promise.resolve(reply);
}

/** Each step begins after the previous one has ended. */
async function historyOf(...steps: readonly Step[]): Promise<Operation[]> {
  const history = new History();
  for (const [client, [kind, written, reply]] of steps.entries()) {
    await history.record({ client, key: 'k', kind, written }, () => answer(reply));
    await sleep(1);
  }
  return history.operations;
}

const set = (value: string, reply = '+OK'): Step => ['set', value, reply];
const swap = (value: string, reply: string): Step => ['swap', value, reply];
const get = (reply: string): Step => ['get', '', reply];

needs(describe, 'go')('Porcupine', () => {
  let folder: string;
  let porcupine: Porcupine;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kiwi-porcupine-'));
    porcupine = await Porcupine.builtIn(folder);
  }, buildMsMax);
  afterAll(() => rm(folder, { recursive: true }));

  it.each<[string, Step[]]>([
    ['a correct history', [get('$-1'), set('a'), swap('b', 'a'), get('b')]],
    ['an unknown write that never runs', [set('a'), set('b', broken), get('a')]],
    ['an unknown write that runs late', [swap('a', '-INDETERMINATE x'), set('b'), get('a')]],
  ])('accepts %s', async (_, steps) => {
    const checked = await porcupine.check(await historyOf(...steps));
    expect(checked).toBe(`keys=1 operations=${steps.length}`);
  });

  it.each<[string, Step[]]>([
    ['a stale read', [set('a'), set('b'), get('a'), get('b')]],
    ['a lost write', [set('a'), get('$-1')]],
    ['a write that a swap has missed', [set('a'), set('b'), swap('c', 'a')]],
    ['a refused write that has run', [set('a', '-CLUSTERDOWN x'), get('a')]],
    ['an unknown write that runs twice', [set('a', broken), swap('b', 'a'), get('a')]],
    ['an unknown write that runs before it is sent', [get('a'), set('a', broken)]],
  ])('rejects %s', async (_, steps) => {
    const operations = await historyOf(...steps);
    await expect(porcupine.check(operations)).rejects.toThrow('k is not linearizable, as');
  });

  it('accepts the former value from a read that overlaps the write', async () => {
    const history = new History();
    const request = { client: 0, key: 'k', kind: 'get', written: '' } as const;
    const reading = history.record(request, () => sleep(5).then(() => answer('$-1')));
    await history.record({ ...request, client: 1, kind: 'set', written: 'a' }, () => answer('+OK'));
    await reading;
    expect(await porcupine.check(history.operations)).toBe('keys=1 operations=2');
  });

  it('fails if it cannot decide in time', async () => {
    const unknown = Array.from({ length: 40 }, (_, i) => set(`v${i}`, broken));
    const operations = await historyOf(...unknown, get('never'));
    await expect(porcupine.check(operations, 50)).rejects.toThrow('k is undecided after 50ms');
  });
});

it('a history takes no reply that the command cannot have', async () => {
  await expect(historyOf(get('-ERR x'))).rejects.toThrow('GET k was answered');
  await expect(historyOf(set('a', '$-1'))).rejects.toThrow('SET k a was answered');
});
